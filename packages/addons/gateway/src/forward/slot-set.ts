import type { Cancel } from '@flotilla/base';

/**
 * A collection for items that live as long as a request. A `Set` replaces its table after a few deletions, and V8 links each old
 * table to the next. Those tables keep finished requests alive until a full collection, so every minor collection copies them.
 */
export class SlotSet<Item extends object> {
  readonly #slots: (Item | undefined)[] = [];
  readonly #free: number[] = [];

  get size(): number {
    return this.#slots.length - this.#free.length;
  }

  /** Adds an item, until the result is called. */
  add(item: Item): Cancel {
    const at = this.#free.pop() ?? this.#slots.length;
    this.#slots[at] = item;
    return () => {
      if (this.#slots[at] !== item) return;
      this.#slots[at] = undefined;
      this.#free.push(at);
    };
  }

  /** A copy, in no particular order. */
  items(): readonly Item[] {
    return this.#slots.filter((item) => item !== undefined);
  }
}
