import { changesKeptMax } from '../limits.js';

/** The names of nodes that changed, in order: who has counted something of all nodes looks at these again, not at all of them. */
export class ChangeLog {
  #names: string[] = [];
  /** So many changes have been forgotten. */
  #forgotten = 0;

  get position(): number {
    return this.#forgotten + this.#names.length;
  }

  add(nodeName: string): void {
    this.#names.push(nodeName);
    if (this.#names.length >= 2 * changesKeptMax) this.#forget(changesKeptMax);
  }

  /** Whatever was counted is to be counted anew: something changed that concerns all nodes. */
  forgetAll(): void {
    this.#forget(this.#names.length + 1);
  }

  /** @returns undefined when that is too long ago */
  since(position: number): ReadonlySet<string> | undefined {
    return position < this.#forgotten ? undefined : new Set(this.#names.slice(position - this.#forgotten));
  }

  #forget(count: number): void {
    this.#names.splice(0, count);
    this.#forgotten += count;
  }
}
