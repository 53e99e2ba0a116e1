import { rmSync } from 'node:fs';
import { findLoadedImage, type ImageCatalog, type KubernetesObject } from '@flotilla/api';
import { ConfigError, errorMessage, mebibytesText, unlessAborted } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { withProgress } from '@flotilla/process';
import { clusterImages, createArchiveDirectory, findBlobs, sendArtifact } from '@flotilla/release-images';
import type { StoredFiles } from '../translate/sent-files.ts';
import type { Translation } from '../translate/translate.ts';
import { ArchivePacker } from './archive-packer.ts';
import { withArchives } from './with-archives.ts';

export interface MountedArchives extends Disposable {
  /** Those of the translation, complete. */
  readonly objects: readonly KubernetesObject[];
  /** Lines for the plan. */
  readonly notes: readonly string[];
  /** @throws ConfigError */
  upload(signal: AbortSignal): Promise<void>;
}

interface Cluster {
  readonly client: ApiClient;
  readonly signal: AbortSignal;
  readonly stored: readonly StoredFiles[];
  /** Undefined if the user may not read it. */
  readonly catalog: ImageCatalog | undefined;
}

/**
 * Packs the mounted files of a release. Large archives wait in a temporary directory until they are uploaded.
 * @throws ConfigError
 */
export async function packArchives(
  translation: Translation,
  { client, signal, stored, catalog }: Cluster,
): Promise<MountedArchives> {
  using stack = new DisposableStack();
  const createDirectory = () => {
    const directory = createArchiveDirectory();
    const remove = () => rmSync(directory, { recursive: true, force: true });
    process.once('exit', remove);
    stack.defer(() => {
      process.off('exit', remove);
      remove();
    });
    return directory;
  };
  const packer = new ArchivePacker({
    stored,
    createDirectory,
    signal,
    findBlobs: (digests) => findBlobs(client, digests, signal),
  });
  const objects = await withArchives(translation, packer);

  const isInCluster = (name: string) =>
    stored.some(({ description }) => description.image === name) &&
    (catalog === undefined || findLoadedImage(catalog, name) !== undefined);
  const uploads = [...packer.artifacts.values()]
    .filter(({ entry }) => !isInCluster(entry.name))
    .map((artifact) => {
      const bytes = [...artifact.contents.keys()].reduce((sum, digest) => sum + (artifact.entry.blobs[digest] ?? 0), 0);
      return { ...artifact, size: mebibytesText(bytes) };
    });

  const [large] = uploads;
  if (large !== undefined && !(await clusterImages(client, signal).mayLoad()))
    throw new ConfigError(
      `nothing was changed, because ${large.subject} takes the mounted files of a service beyond 1 MiB, which needs the rights to load images; have an administrator release it, or put the files into the image`,
    );

  const upload = async (stop: AbortSignal) => {
    for (const { subject, size, ...artifact } of uploads) {
      let percent = 0;
      const sending = sendArtifact(client, artifact, (share) => {
        percent = Math.floor(100 * share);
      });
      await withProgress(() => `Uploading ${subject}: ${percent} % of ${size}`, unlessAborted(sending, stop)).catch(
        (error: unknown) => {
          stop.throwIfAborted();
          throw new ConfigError(
            `nothing was changed, because ${subject} cannot be uploaded (${errorMessage(error)}); check the nodes with "flotilla why", and repeat the command`,
          );
        },
      );
    }
  };

  const owned = stack.move();
  const notes = uploads.map(({ subject, size }) => `Uploaded first: ${size} of ${subject}`);
  return { objects, notes, upload, [Symbol.dispose]: () => owned.dispose() };
}
