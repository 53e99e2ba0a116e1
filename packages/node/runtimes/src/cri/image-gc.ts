import { statfs } from 'node:fs/promises';
import { type Cancel, type Clock, errorMessage, type Logger } from '@flotilla/base';
import { type CollectionPolicy, type Disk, diskPressurePolicy, type ImageSelection, planCollection } from '@flotilla/images';
import { CollectionWarnings } from '../image-gc-warnings.ts';
import { imageCollectionMs } from '../limits.ts';
import type { CriClient } from './cri-client.ts';
import { annotations } from './labels.ts';
import { imageService } from './protocol/image-service.ts';
import { runtimeService } from './protocol/runtime-service.ts';

export interface ImageCollectorOptions {
  readonly client: CriClient;
  readonly clock: Clock;
  readonly log: Logger;
  /** `--pod-infra-container-image`: never deleted, although no container refers to it. */
  readonly sandboxImage: string;
  readonly policy: CollectionPolicy;
  /** Returns the capacity and free space of the file system that contains a path. */
  diskOf?(path: string): Promise<Disk>;
}

/**
 * Image garbage collection: deletes unused images when the disk fills up, least recently used
 * first, as Kubernetes' kubelet does.
 */
export class ImageCollector {
  readonly warnings: CollectionWarnings;
  kept: (() => Promise<ReadonlySet<string>>) | undefined;
  readonly #options: ImageCollectorOptions;
  /** When each image was first seen and last seen in use. */
  readonly #seen = new Map<string, { readonly addedMs: number; readonly lastUsedMs: number }>();
  #cancel: Cancel;

  constructor(options: ImageCollectorOptions) {
    this.#options = options;
    this.warnings = new CollectionWarnings(options.log);
    this.#cancel = this.#later();
  }

  close(): void {
    this.#cancel();
    this.#cancel = () => {};
  }

  /** @returns the ids of the images that were deleted */
  async collect(policy: CollectionPolicy = this.#options.policy): Promise<readonly string[]> {
    const { client, clock, log, sandboxImage, diskOf = diskAt } = this.#options;
    const [{ images }, { containers }, { imageFilesystems }] = await Promise.all([
      client.call(imageService.listImages, {}),
      client.call(runtimeService.listContainers, {}), // includes the containers of the runtime's other clients
      client.call(imageService.imageFsInfo, {}),
    ]);

    const nowMs = clock.monotonicMs();
    const used = new Set(
      containers.flatMap((container) => [
        container.imageRef,
        container.image?.image ?? '',
        ...(container.annotations[annotations.volumeImages]?.split(',') ?? []),
      ]),
    );
    const seen = images.map(({ id, repoTags, repoDigests, size, pinned }) => {
      const names = [id, ...repoTags, ...repoDigests];
      const inUse = names.some((name) => used.has(name));
      const before = this.#seen.get(id) ?? { addedMs: nowMs, lastUsedMs: 0 };
      return {
        ...before,
        ...(inUse && { lastUsedMs: nowMs }),
        id,
        sizeBytes: size,
        stays: inUse || pinned || names.includes(sandboxImage),
      };
    });
    this.#seen.clear();
    for (const image of seen) this.#seen.set(image.id, image);

    const path = imageFilesystems[0]?.fsId?.mountpoint;
    if (path === undefined) return [];
    const unused = seen.filter(({ stays }) => !stays);
    const plan = planCollection(unused, await diskOf(path), { ...policy, except: await this.kept?.() }, nowMs);

    const deleted: string[] = [];
    for (const id of plan.remove) {
      try {
        await client.find(imageService.removeImage, { image: { image: id } });
      } catch (error) {
        log.warn({ image: id, error: errorMessage(error) }, 'failed to delete an unused image');
        continue;
      }
      deleted.push(id);
      const { repoTags: [name] = [], repoDigests = [] } = images.find((image) => image.id === id) ?? {};
      // Detect an image imported from an archive: containerd gives it no digest, or one in a repository named `import-<date>`.
      const isLoaded = repoDigests.every((digest) => /\bimport-[\d-]+@/.test(digest));
      if (isLoaded && name !== undefined && !name.startsWith('docker.io/flotilla/')) this.warnings.loadedImageDeleted(name);
    }

    if (deleted.length > 0) log.info({ images: deleted.length, freedBytes: plan.freedBytes }, 'deleted unused images');
    if (policy === this.#options.policy) this.warnings.checkShortfall(plan);
    return deleted;
  }

  /** Deletes the selected unused images; by default all, except those that were just added. */
  async collectAll(selection?: ImageSelection): Promise<void> {
    await this.collect(diskPressurePolicy(this.#options.policy, selection));
  }

  #later(): Cancel {
    const { clock, log } = this.#options;
    return clock.after(imageCollectionMs, async () => {
      const cancel = this.#cancel;
      await this.collect().catch((error: unknown) => log.warn({ error: errorMessage(error) }, 'image garbage collection failed'));
      if (this.#cancel === cancel) this.#cancel = this.#later();
    });
  }
}

async function diskAt(path: string): Promise<Disk> {
  const { blocks, bavail, bsize } = await statfs(path);
  return { capacityBytes: blocks * bsize, availableBytes: bavail * bsize };
}
