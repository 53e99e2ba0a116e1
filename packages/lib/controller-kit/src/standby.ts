/** Where a controller's spare workers wait until they are needed. */
export class Standby {
  readonly #waiting: (() => void)[] = [];
  #isClosed = false;

  wait(): Promise<void> {
    return this.#isClosed ? Promise.resolve() : new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** @returns false if no worker was waiting */
  wakeOne(): boolean {
    const wake = this.#waiting.shift();
    wake?.();
    return wake !== undefined;
  }

  /** Ends all waits, now and later. */
  close(): void {
    this.#isClosed = true;
    for (const wake of this.#waiting.splice(0)) wake();
  }
}
