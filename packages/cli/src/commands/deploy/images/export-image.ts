import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { LoadedImage } from '@flotilla/api';
import { defined } from '@flotilla/base';
import { ArchiveBlobs, extractArchive, readDocumentBlob } from '@flotilla/images';
import { saveImage } from '../../image/engine-image.js';
import type { LocalImage } from './engines.js';
import { contentId, imageId, isInContainerdStore } from './origin.js';

export interface ExportedImage extends Required<Pick<LoadedImage, 'digest' | 'blobs' | 'build'>> {
  readonly archive: ArchiveBlobs;
}

interface Index {
  readonly manifests?: readonly {
    readonly digest: string;
    readonly platform?: { readonly os: string; readonly architecture: string };
  }[];
}

/** Saves an image into an empty directory. Only then is its digest known, because engines do not store a manifest for a build. */
export async function exportImage(
  { engine, inspection }: LocalImage,
  folder: string,
  signal?: AbortSignal,
): Promise<ExportedImage> {
  // By its ID, because another build may move the tag meanwhile.
  await extractArchive(saveImage(engine, inspection.Id, signal), folder);
  const archive = new ArchiveBlobs(folder);

  let build = { id: contentId(inspection), architectures: [inspection.Architecture ?? 'unknown'] };
  const architectures = isInContainerdStore(inspection) ? await indexedArchitectures(archive, inspection.Id) : [];
  if (architectures.length > 1) {
    // manifest.json lists only one platform. Without that file, the archive is read as an OCI layout, which has them all.
    const list = join(folder, 'manifest.json');
    if (existsSync(list)) renameSync(list, `${list}.unused`);
    build = { id: imageId(inspection), architectures };
  }

  const { digest, blobs } = defined((await archive.images())[0], `${engine} save wrote an archive without an image`);
  return { archive, digest, blobs, build };
}

/** The architectures of those manifests of an index that the archive has. */
async function indexedArchitectures(archive: ArchiveBlobs, digest: string): Promise<string[]> {
  if ((await archive.sizeOf(digest)) === undefined) return [];
  const { manifests = [] }: Index = JSON.parse(String(await readDocumentBlob(archive, digest)));

  const architectures = new Set<string>();
  for (const { digest: child, platform } of manifests)
    if (platform?.os === 'linux' && (await archive.sizeOf(child)) !== undefined) architectures.add(platform.architecture);
  return [...architectures];
}
