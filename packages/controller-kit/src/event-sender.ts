import { BoundedQueue, type Logger } from '@flotilla/base';

/**
 * Sends event writes one at a time. When the queue is full, writes are dropped: events are
 * informational and nothing depends on them.
 */
export class EventSender {
  readonly #pending: BoundedQueue<() => Promise<unknown>>;
  readonly #log: Logger;
  #sending = false;

  constructor(pendingMax: number, log: Logger) {
    this.#pending = new BoundedQueue(pendingMax);
    this.#log = log;
  }

  /** Never throws or blocks. */
  send(request: () => Promise<unknown>): void {
    this.#pending.push(request);
    if (!this.#sending) void this.#sendAll();
  }

  async #sendAll(): Promise<void> {
    this.#sending = true;
    for (let request = this.#pending.shift(); request !== undefined; request = this.#pending.shift()) {
      try {
        await request();
      } catch (error) {
        this.#log.debug({ err: error }, 'failed to record an event');
      }
    }
    this.#sending = false;
  }
}
