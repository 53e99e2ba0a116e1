import { type KeySpan, spanContains } from '@flotilla/mvcc';

/**
 * An index of the keys that changed in recent revisions. It is complete from `from` to `position`.
 * `drop` removes the oldest entries beyond the capacity.
 */
export class RevisionIndex {
  readonly #capacity: number;
  #entries: { readonly revision: number; readonly key: string }[] = [];
  #from: number;
  #position: number;

  /**
   * @param from the first revision that will be added
   * @param capacity the approximate number of changes that `drop` retains
   */
  constructor(from: number, capacity: number) {
    this.#from = from;
    this.#position = from - 1;
    this.#capacity = capacity;
  }

  get from(): number {
    return this.#from;
  }

  get position(): number {
    return this.#position;
  }

  /** @returns true if the index is full and the caller should call `drop` soon */
  add(revision: number, keys: readonly string[]): boolean {
    for (const key of keys) this.#entries.push({ revision, key });
    this.#position = revision;
    return this.#entries.length >= 2 * this.#capacity;
  }

  /** Drops the older half of the entries. */
  drop(): void {
    const kept = this.#entries.slice(-this.#capacity);
    const oldest = kept[0]?.revision ?? this.#position;
    // Drop the oldest remaining revision too, because the slice may have cut off some of its changes.
    this.#entries = kept.filter(({ revision }) => revision > oldest);
    this.#from = oldest + 1;
  }

  /**
   * Whether a key in `span` changed in revisions [from, to]. Only indexed revisions are checked.
   */
  changed(span: KeySpan, from: number, to: number): boolean {
    for (let i = this.#firstAt(from); i < this.#entries.length; i++) {
      const entry = this.#entries[i];
      if (entry === undefined || entry.revision > to) return false;
      if (spanContains(span, entry.key)) return true;
    }
    return false;
  }

  /** Returns the position of the first entry at or after `revision`. */
  #firstAt(revision: number): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#entries[middle]?.revision ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
