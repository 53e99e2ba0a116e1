import {
  digestNameOf,
  findLoadedImage,
  hasReason,
  type ImageCatalog,
  isDisplacedImage,
  type LoadedImage,
  qualifiedImageName,
} from '@flotilla/api';
import { type Clock, errorMessage, type Logger, sleepUnlessAborted } from '@flotilla/base';
import type { ImageRemoval, RemovedImages } from '@flotilla/client';
import { type BlobStore, type DiskUse, type LoadRecords, openBlobImage, type PullRecords } from '@flotilla/images';
import type { ContainerRuntime, Image } from '@flotilla/runtimes';
import { KeyedLock } from '../keyed-lock.ts';
import { imageCatalogLimits } from '../limits.ts';
import type { FetchBlobs } from './peer-blobs.ts';
import { droppedImages, isMissingCatalog, unusedImages } from './removable-images.ts';

type RequireRoomIn = (needed: DiskUse, directory?: string) => Promise<void>;

export interface LoadedImagesOptions {
  readonly runtime: Pick<ContainerRuntime, 'imageStatus' | 'listImages' | 'removeImage' | 'removeUnusedImages' | 'addImage'>;
  readonly blobs: BlobStore;
  readonly records: LoadRecords;
  readonly pulls: Pick<PullRecords, 'forget' | 'grantsOf'>;
  /** Guards the disk of a directory, or else that of the runtime's images. */
  readonly requireRoom: RequireRoomIn;
  readonly fetchBlobs: FetchBlobs;
  readonly clock: Clock;
  readonly log: Logger;
  readCatalog(signal?: AbortSignal): Promise<ImageCatalog>;
  /** Called after a load, so that waiting pods start. */
  onLoaded(): void;
  /** Called when this node's copy of an image that no workload names is gone. */
  onCollected(name: string): void;
}

/**
 * Keeps this node's part of the images that belong to the cluster. Each load is applied to a name once, so a later pull
 * or a load into only this machine wins, as it does for any other name.
 */
export class LoadedImages {
  readonly blobs: BlobStore;
  readonly requireRoom: RequireRoomIn;
  readonly #options: LoadedImagesOptions;
  readonly #lock = new KeyedLock();
  /** After a failure, containers start without the catalog until this time on the monotonic clock. */
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: LoadedImagesOptions) {
    this.#options = options;
    this.blobs = options.blobs;
    this.requireRoom = options.requireRoom;
  }

  /**
   * Gives the runtime the current image of a reference, if the catalog has one. It grants no pod access to it.
   * @returns true if the image is from the cluster's registry, so that this was its pull
   * @throws Error if the image cannot be obtained
   */
  async provide(reference: string): Promise<boolean> {
    const name = qualifiedImageName(reference);
    const record = await this.#options.records.find(name);
    // The caller reports an invalid name and a failing runtime.
    const present = await this.#find(reference).catch(() => null);
    if (present === null) return false;
    const isPresent = present !== undefined;
    // `sync` finds the rare other image that a load has replaced while this node was down.
    if (isPresent && record === undefined && !/^(localhost|127\.0\.0\.1):/.test(name)) return false;
    const catalog = await this.#tryCatalog();
    if (catalog === undefined) return isPresent && record?.isPushed === true;
    const image = findLoadedImage(catalog, name);
    if (image !== undefined) await this.#apply(name, image, catalog);
    return image?.isPushed === true;
  }

  /**
   * Gets the blobs of an entry that is no image, such as the archive of a Compose service's mounted files.
   * @throws Error if they cannot be obtained
   */
  async fetchBlobs(name: string): Promise<void> {
    const catalog = await this.#options.readCatalog(AbortSignal.timeout(imageCatalogLimits.timeoutMs));
    const entry = findLoadedImage(catalog, qualifiedImageName(name));
    if (entry === undefined) throw new Error(`the cluster no longer has ${name}; release the project again`);
    await this.#fetch(entry, catalog);
  }

  /** False if the API server is Kubernetes', or has no Node authorizer. */
  canReadCatalog(): Promise<boolean> {
    return this.#options.readCatalog().then(
      () => true,
      (error: unknown) => !hasReason(error, 'Forbidden'),
    );
  }

  async #tryCatalog(): Promise<ImageCatalog | undefined> {
    const { clock, log, readCatalog } = this.#options;
    if (clock.monotonicMs() < this.#retryAtMs) return undefined;
    try {
      return await readCatalog(AbortSignal.timeout(imageCatalogLimits.timeoutMs));
    } catch (error) {
      log.info({ error: errorMessage(error) }, 'failed to read the catalog of loaded images');
      this.#retryAtMs = clock.monotonicMs() + imageCatalogLimits.retryMs;
      return undefined;
    }
  }

  /**
   * Gets images that were just added to the catalog, and deletes those that they have displaced. A pushed one may be any
   * artifact, so only a pod unpacks it.
   */
  async load(names: readonly string[]): Promise<void> {
    const catalog = await this.#options.readCatalog();
    this.#retryAtMs = Number.NEGATIVE_INFINITY;
    try {
      for (const name of names) {
        const image = findLoadedImage(catalog, name);
        if (image === undefined) throw new Error(`${name} is not in the catalog of loaded images; load it again`);
        await (image.isPushed === true ? this.#fetch(image, catalog) : this.#apply(name, image, catalog));
      }
    } finally {
      this.announce();
    }
    await this.#removeDropped(catalog);
  }

  /** Starts the pods that wait for an image. */
  announce(): void {
    this.#options.onLoaded();
  }

  async remove({ remove, pruneExcept }: ImageRemoval): Promise<RemovedImages> {
    const { runtime, records, readCatalog } = this.#options;
    const catalog = await readCatalog();
    const before = await runtime.listImages();
    const kept = new Set(pruneExcept);
    const isStale = (name: string) => pruneExcept !== undefined && !kept.has(name) && !findLoadedImage(catalog, name);
    const dropped = (await records.all()).filter(({ name, isPushed }) => isPushed && isStale(name) && !name.includes('@'));
    const untagged = before.filter(
      ({ id, ref, names }) =>
        id !== undefined && isStale(id) && isStale(ref) && names.every((name) => name.includes('@') && isStale(name)),
    );
    const errors: unknown[] = [];
    for (const image of [...remove, ...dropped.map(({ name }) => name), ...untagged.flatMap(({ id }) => id ?? [])])
      await runtime.removeImage({ image, command: [] }).catch((error: unknown) => errors.push(error));
    await this.#collect(catalog, 0);
    if (errors.length > 0) throw new AggregateError(errors, errors.map((error) => errorMessage(error)).join('; '));

    const after = await runtime.listImages();
    const gone = (of: (image: Image) => readonly string[]) =>
      before.flatMap(of).filter((value) => !after.flatMap(of).includes(value));
    return { untagged: gone(({ names }) => names), deleted: gone(({ id, ref }) => [id ?? ref]) };
  }

  /**
   * Makes room for a load. It spares what a container uses, the catalog's images that a workload or a release's record names,
   * and images that were loaded into only this machine, which nothing could bring back.
   */
  async free(hasRoom: () => Promise<boolean>): Promise<void> {
    const { runtime, pulls, records } = this.#options;
    if (await hasRoom()) return;
    const catalog = await this.#tryCatalog();
    if (catalog === undefined) return;

    const { loaded, unlisted } = unusedImages(await runtime.listImages(), catalog);
    const recorded = new Set((await records.all()).map(({ name }) => name));
    const pulled: Image[] = [];
    for (const image of unlisted) {
      // An image that was pushed to the cluster's registry has grants too, but no registry has it once the catalog lacks it.
      if (image.id === undefined || image.names.some((name) => recorded.has(name))) continue;
      if (await pulls.grantsOf(image.id)) pulled.push(image);
    }

    await this.#removeDropped(catalog);
    await this.#collect(catalog);
    for (const images of [pulled, loaded]) {
      if (await hasRoom()) return;
      await this.#removeUnused(images, { includesRecent: false });
      await this.#collect(catalog);
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    while (!signal.aborted) {
      await this.sync().catch((err: unknown) => signal.aborted || log.warn({ err }, 'failed to update the loaded images'));
      await sleepUnlessAborted(clock, imageCatalogLimits.syncMs, signal);
    }
  }

  /** Catches up on missed loads, and copies the images that workloads name, so that they outlive the nodes that first had them. */
  async sync(): Promise<void> {
    const catalog = await this.#tryCatalog();
    if (catalog === undefined) return;

    await this.#removeDropped(catalog);
    await this.#collect(catalog);

    for (const image of catalog.images) {
      try {
        if (image.isPushed !== true && (await this.#find(image.name)) !== undefined)
          await this.#apply(image.name, image, catalog);
        if (!catalog.unused.includes(image.name) && (await this.#hasRoomFor(image))) await this.#fetch(image, catalog);
      } catch (error) {
        this.#options.log.warn({ image: image.name, error: errorMessage(error) }, 'failed to copy a loaded image');
      }
    }
  }

  /** Deletes the images that have left the catalog. The next sync tries again for one that a container uses, or that fails. */
  async #removeDropped(catalog: ImageCatalog): Promise<void> {
    const { runtime, records, log } = this.#options;
    const displaced = (await records.all()).filter((record) => isDisplacedImage(catalog, record));
    if (displaced.length === 0) return;

    const dropped = new Set(displaced.map(({ name }) => name));
    try {
      await this.#removeUnused(droppedImages(await runtime.listImages(), dropped, catalog), { includesRecent: true });
    } catch (error) {
      log.warn({ error: errorMessage(error) }, 'failed to delete the images that have left the catalog');
    }
  }

  async #removeUnused(images: readonly Image[], age: { readonly includesRecent: boolean }): Promise<void> {
    const ids = new Set(images.flatMap(({ id }) => id ?? []));
    if (ids.size > 0) await this.#options.runtime.removeUnusedImages({ ids, ...age });
  }

  /** The blobs of an image that no workload names last as long as the runtime's garbage collection keeps the image. */
  async #collect(
    catalog: ImageCatalog,
    ageMsMin = isMissingCatalog(catalog) ? Number.POSITIVE_INFINITY : undefined,
  ): Promise<void> {
    const { records, onCollected } = this.#options;
    const kept = new Set<string>();
    for (const image of catalog.images) {
      const isKept =
        image.isPushed === true || !catalog.unused.includes(image.name) || (await this.#find(digestNameOf(image))) !== undefined;
      if (isKept) for (const digest of Object.keys(image.blobs)) kept.add(digest);
    }
    for (const { name } of await records.all()) {
      if ((await this.#find(name)) !== undefined) continue;
      await records.remove(name);
      const image = findLoadedImage(catalog, name);
      if (image?.name === name && !kept.has(image.digest)) onCollected(name);
    }
    await this.blobs.keepOnly(kept, ageMsMin);
  }

  #apply(name: string, image: LoadedImage, catalog: ImageCatalog): Promise<void> {
    const { runtime, records } = this.#options;
    const { loadedAt, isPushed = false } = image;
    return this.#lock.run(name, async () => {
      if ((await records.find(name))?.loadedAt === loadedAt && (await this.#find(name)) !== undefined) return;
      await this.#fetch(image, catalog);
      const names = new Set([name, digestNameOf({ ...image, name })]);
      const opened = await openBlobImage(this.blobs, image.digest);
      await runtime.addImage?.(opened, [...names], this.requireRoom);
      // An administrator has loaded it, so it counts as preloaded even if a pod had pulled the same image before.
      if (!isPushed) await this.#options.pulls.forget(opened.id);
      for (const given of names) await records.write({ name: given, loadedAt, isPushed });
    });
  }

  #fetch(image: LoadedImage, { peers }: ImageCatalog): Promise<void> {
    return this.#lock.run(image.digest, () => this.#options.fetchBlobs(image, peers));
  }

  /** A spare copy must not cause disk pressure. */
  async #hasRoomFor({ blobs }: LoadedImage): Promise<boolean> {
    const { availableBytes, capacityBytes } = await this.blobs.disk();
    const sizeBytes = Object.values(blobs).reduce((sum, size) => sum + size, 0);
    return availableBytes - sizeBytes > capacityBytes * imageCatalogLimits.freeShareMin;
  }

  #find(image: string): Promise<Image | undefined> {
    return this.#options.runtime.imageStatus({ image, command: [] });
  }
}
