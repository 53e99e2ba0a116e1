/**
 * An item with a deadline. Only the heap sets `slot`: the item's index, or -1 if it is not in a
 * heap.
 */
export interface DeadlineItem {
  dueMs: number;
  slot: number;
}

/** A min-heap ordered by deadline. Insertion, removal and update take O(log n). */
export class DeadlineHeap<T extends DeadlineItem> {
  readonly #items: T[] = [];

  get size(): number {
    return this.#items.length;
  }

  peek(): T | undefined {
    return this.#items[0];
  }

  push(item: T): void {
    this.#place(item, this.#items.length);
    this.#siftUp(item);
  }

  remove(item: T): void {
    const last = this.#items.pop();
    if (last === undefined || last === item) {
      item.slot = -1;
      return;
    }
    this.#place(last, item.slot);
    item.slot = -1;
    this.moved(last);
  }

  /** Restores the heap order after the item's `dueMs` has changed. */
  moved(item: T): void {
    this.#siftUp(item);
    this.#siftDown(item);
  }

  clear(): void {
    for (const item of this.#items.splice(0)) item.slot = -1;
  }

  #siftUp(item: T): void {
    for (;;) {
      const parent = this.#items[(item.slot - 1) >> 1];
      if (item.slot === 0 || parent === undefined || parent.dueMs <= item.dueMs) return;
      this.#swap(item, parent);
    }
  }

  #siftDown(item: T): void {
    for (;;) {
      const left = this.#items[2 * item.slot + 1];
      const right = this.#items[2 * item.slot + 2];
      const sooner = right !== undefined && left !== undefined && right.dueMs < left.dueMs ? right : left;
      if (sooner === undefined || item.dueMs <= sooner.dueMs) return;
      this.#swap(item, sooner);
    }
  }

  #swap(a: T, b: T): void {
    const { slot } = a;
    this.#place(a, b.slot);
    this.#place(b, slot);
  }

  #place(item: T, slot: number): void {
    this.#items[slot] = item;
    item.slot = slot;
  }
}
