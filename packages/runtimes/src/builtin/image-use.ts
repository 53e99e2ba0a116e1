import type { Cancel, Clock, Logger } from '@flotilla/base';
import type { CollectionPolicy, ImageStore } from '@flotilla/images';
import { imageCollectionMs } from '../limits.js';

interface ImageUseOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly collection: CollectionPolicy;
}

/** Marks this node's images as in use in the shared store, and runs periodic image GC. */
export class ImageUse {
  readonly #store: ImageStore;
  readonly #node: string;
  readonly #options: ImageUseOptions;
  #told = '';
  #telling: Promise<void> = Promise.resolve();
  #cancel: Cancel | undefined;

  /** @param node identifies this node among those that share the store */
  constructor(store: ImageStore, node: string, options: ImageUseOptions) {
    this.#store = store;
    this.#node = node;
    this.#options = options;
    this.#collectLater();
  }

  /**
   * Records the images in use. Call it before mounting and after unmounting a container's layers.
   * @throws ImageError if one of the images has been deleted
   */
  tell(imageIds: Iterable<string>): Promise<void> {
    const ids = [...new Set(imageIds)].sort();
    const text = ids.join();
    const told = this.#telling.then(async () => {
      if (text === this.#told) return;
      await this.#store.markInUse(this.#node, new Set(ids));
      this.#told = text;
    });
    this.#telling = told.catch(() => {});
    return told;
  }

  close(): void {
    this.#cancel?.();
  }

  #collectLater(): void {
    const { clock, log, collection } = this.#options;
    this.#cancel = clock.after(imageCollectionMs, () => {
      this.#store.collect(collection).catch((error: unknown) => log.warn({ err: error }, 'image garbage collection failed'));
      this.#collectLater();
    });
  }
}
