import type { Clock } from '@flotilla/base';

/** The server's lifecycle state. `/readyz` reports it, and early requests wait on it. */
export class Startup {
  #ready = false;
  #waiting: (() => void)[] = [];
  /** Set once shutdown has begun. */
  stopping = false;

  /** Whether the default roles and namespaces exist and the authorization data is loaded. */
  get ready(): boolean {
    return this.#ready;
  }

  markReady(): void {
    this.#ready = true;
    for (const wake of this.#waiting) wake();
    this.#waiting = [];
  }

  /** Resolves when the API server is ready or after `timeoutMs`, whichever comes first. */
  wait(clock: Clock, timeoutMs: number): Promise<void> {
    if (this.#ready) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = clock.after(timeoutMs, resolve);
      this.#waiting.push(() => {
        cancel();
        resolve();
      });
    });
  }
}
