/** How far a log was printed, so that a stream that starts again at an earlier line repeats none. */
export class LogCursor {
  #time = '';
  /** How many printed lines have that time. Lines that were written together share one. */
  #count = 0;
  /** While a stream is behind the cursor: how many lines with that time it has yet to repeat. */
  #toSkip: number | undefined;

  /** The time of the last printed line, rounded down to the second as the API does. */
  get timeMs(): number | undefined {
    return this.#time === '' ? undefined : Math.floor(Date.parse(this.#time) / 1_000) * 1_000;
  }

  /** Call it when a new stream starts. */
  rewind(): void {
    this.#toSkip = this.#count;
  }

  /**
   * Call it for each line of the stream, in order.
   * @param time in RFC 3339 format, with a fixed number of digits
   */
  isNew(time: string): boolean {
    if (this.#toSkip !== undefined) {
      if (time < this.#time) return false;
      if (time === this.#time && this.#toSkip-- > 0) return false;
      this.#toSkip = undefined;
    }

    this.#count = time === this.#time ? this.#count + 1 : 1;
    this.#time = time;
    return true;
  }
}
