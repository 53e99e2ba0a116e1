import type { Cancel, Clock } from '@flotilla/base';
import type { ManagedProcess } from './managed-process.js';

/** Of each tenth of a second a slow process runs for a tenth: its connections live on, and everything it does takes ten times as long. */
const runMs = 10;
const restMs = 90;

/** Lets a process run for a part of the time, until `end`, or until it is stopped or another one has taken its place. */
export class SlowProcess {
  readonly #managed: ManagedProcess;
  readonly #clock: Clock;
  readonly #pid: number | undefined;
  #cancel: Cancel = () => {};

  constructor(managed: ManagedProcess, clock: Clock) {
    this.#managed = managed;
    this.#clock = clock;
    this.#pid = managed.pid;
    this.#turn();
  }

  get lasts(): boolean {
    return this.#pid !== undefined && this.#managed.pid === this.#pid && this.#managed.wanted;
  }

  end(): void {
    this.#cancel();
    this.#managed.pause(false);
  }

  #turn(): void {
    if (!this.lasts) return;
    const rests = !this.#managed.paused;
    this.#managed.pause(rests);
    this.#cancel = this.#clock.after(rests ? restMs : runMs, () => this.#turn());
  }
}
