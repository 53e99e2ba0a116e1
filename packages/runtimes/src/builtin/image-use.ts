import type { Cancel, Clock, Logger } from '@flotilla/base';
import type { CollectionPolicy, ImageStore } from '@flotilla/images';
import { imageCollectionMs } from '../limits.js';

interface ImageUseOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly collection: CollectionPolicy;
}

/** Tells the shared store which images this node's containers run on, and has it cleaned up when the disk gets full. */
export class ImageUse {
  readonly #store: ImageStore;
  readonly #node: string;
  readonly #options: ImageUseOptions;
  #told = '';
  #telling: Promise<void> = Promise.resolve();
  #cancel: Cancel | undefined;

  /** @param node tells the nodes apart that share the store */
  constructor(store: ImageStore, node: string, options: ImageUseOptions) {
    this.#store = store;
    this.#node = node;
    this.#options = options;
    this.#collectLater();
  }

  /** To be called before a container's layers are mounted, and after those of one are not any more. @throws ImageError when one has gone */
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
