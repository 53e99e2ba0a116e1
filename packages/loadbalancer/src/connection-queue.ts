import type { Clock } from '@flotilla/base';

interface Waiting {
  /** @param served false: its time is over, or it has left */
  readonly settle: (served: boolean) => void;
}

/** Connections that wait for a server with room, in the order in which they came. */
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
   * @param again it was called before, but somebody else was faster: it does not go to the end
   * @returns whether there may be room now; false after `timeoutMs`, or when `left` resolves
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

  /** There is room for one more, or something else has changed. */
  callNext(): void {
    this.#waiting[0]?.settle(true);
  }

  callAll(): void {
    for (const { settle } of [...this.#waiting]) settle(true);
  }
}
