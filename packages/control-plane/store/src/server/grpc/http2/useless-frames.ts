import { ConnectionError, errorCodes } from './errors.js';
import { uselessFramesMax, uselessFramesPeriodMs } from './limits.js';

/** Rate-limits frames that cause work but carry no data, to stop flood attacks. */
export class UselessFrames {
  readonly #monotonicMs: () => number;
  #count = 0;
  #sinceMs: number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
    this.#sinceMs = monotonicMs();
  }

  /**
   * Counts one frame that carries no data.
   * @throws ConnectionError if such frames exceed the rate limit
   */
  add(): void {
    if (++this.#count <= uselessFramesMax) return;
    const nowMs = this.#monotonicMs(); // read the clock only at the limit, not per frame
    if (nowMs - this.#sinceMs < uselessFramesPeriodMs)
      throw new ConnectionError(errorCodes.enhanceYourCalm, 'too many useless frames');
    this.#count = 0;
    this.#sinceMs = nowMs;
  }
}
