import type { Cancel, Clock, Logger } from '@flotilla/base';
import type { CollectionPlan, CollectionPolicy, ImageStore } from '@flotilla/images';
import { CollectionWarnings } from '../image-gc-warnings.ts';
import { imageCollectionMs } from '../limits.ts';

interface ImageUseOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly collection: CollectionPolicy;
}

/** Marks this node's images as in use in the shared store, and runs periodic image GC. */
export class ImageUse {
  readonly warnings: CollectionWarnings;
  kept: (() => Promise<ReadonlySet<string>>) | undefined;
  readonly #store: ImageStore;
  readonly #node: string;
  readonly #options: ImageUseOptions;
  #recorded = '';
  #recording: Promise<unknown> = Promise.resolve();
  #cancel: Cancel | undefined;

  /** @param node identifies this node among those that share the store */
  constructor(store: ImageStore, node: string, options: ImageUseOptions) {
    this.#store = store;
    this.#node = node;
    this.#options = options;
    this.warnings = new CollectionWarnings(options.log);
    this.#collectLater();
  }

  /**
   * Records the images in use. Call it before mounting and after unmounting a container's layers.
   * @throws ImageError if one of the images has been deleted
   */
  record(imageIds: Iterable<string>): Promise<void> {
    const ids = [...new Set(imageIds)].sort();
    const text = ids.join();
    const told = this.#recording.then(async () => {
      if (text === this.#recorded) return;
      await this.#store.markInUse(this.#node, new Set(ids));
      this.#recorded = text;
    });
    // A failure must not block later updates; the caller gets it from the returned promise.
    this.#recording = Promise.allSettled([told]);
    return told;
  }

  async collect(policy: CollectionPolicy): Promise<CollectionPlan> {
    return this.#store.collect({ ...policy, except: await this.kept?.() }, (name) => this.warnings.loadedImageDeleted(name));
  }

  close(): void {
    this.#cancel?.();
  }

  #collectLater(): void {
    const { clock, log, collection } = this.#options;
    this.#cancel = clock.after(imageCollectionMs, () => {
      this.collect(collection)
        .then((plan) => this.warnings.checkShortfall(plan))
        .catch((error: unknown) => log.warn({ err: error }, 'image garbage collection failed'));
      this.#collectLater();
    });
  }
}
