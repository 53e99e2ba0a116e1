import type { Clock } from '@flotilla/base';

interface Waiting {
  /**
   * Ends a connection's wait in the queue.
   * @param served false if the wait timed out or the client disconnected
   */
  readonly settle: (served: boolean) => void;
}

/** A FIFO queue of connections that wait for a backend below `maxconn`. */
export class ConnectionQueue {
  readonly #clock: Clock;
  #waiting: Waiting[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /**
   * Queues a connection until a backend has capacity.
   * @param left registers a callback for the client's disconnect
   * @param again queues at the front, for a connection that was dequeued but lost its slot
   * @returns true if a slot may be free; false after `timeoutMs` or a disconnect
   */
  wait(timeoutMs: number, left: (callback: () => void) => void, again: boolean): Promise<boolean> {
    return new Promise((resolve) => {
      const waiting: Waiting = {
        settle: (served) => {
          cancel();
          this.#waiting = this.#waiting.filter((one) => one !== waiting);
          resolve(served);
        },
      };
      const cancel = this.#clock.after(timeoutMs, () => waiting.settle(false));
      left(() => waiting.settle(false));
      if (again) this.#waiting.unshift(waiting);
      else this.#waiting.push(waiting);
    });
  }

  /** Wakes the first queued connection. */
  callNext(): void {
    this.#waiting[0]?.settle(true);
  }

  callAll(): void {
    for (const { settle } of [...this.#waiting]) settle(true);
  }
}
