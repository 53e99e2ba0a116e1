import type { Logger } from '@flotilla/base';
import type { CollectionPlan } from '@flotilla/images';

type Listener = (reason: string, message: string) => void;

/**
 * Logs image garbage collection problems, such as too little space freed or a deleted imported image, and
 * notifies subscribers.
 */
export class CollectionWarnings {
  readonly #log: Logger;
  readonly #listeners: Listener[] = [];

  constructor(log: Logger) {
    this.#log = log;
  }

  subscribe(listener: Listener): void {
    this.#listeners.push(listener);
  }

  loadedImageDeleted(name: string): void {
    const message = `Image garbage collection deleted "${name}", which was loaded from a file and may be in no registry. Run "flotilla image load" again before a pod needs it.`;
    this.#warn('LoadedImageDeleted', message);
  }

  checkShortfall({ freedBytes, wantedBytes }: CollectionPlan): void {
    if (freedBytes >= wantedBytes) return;
    const message = `Insufficient free disk space on the node's image filesystem: deleting unused images freed ${freedBytes} of ${wantedBytes} bytes. Check images in use, logs, volumes and other data.`;
    this.#warn('FreeDiskSpaceFailed', message);
  }

  #warn(reason: string, message: string): void {
    this.#log.warn({ reason }, message);
    for (const listener of this.#listeners) listener(reason, message);
  }
}
