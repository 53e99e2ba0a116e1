/**
 * A FIFO queue with a fixed capacity. `push` never blocks or drops silently: it returns false when
 * the queue is full, and the caller handles the overflow.
 */
export class BoundedQueue<T> {
  readonly capacity: number;
  readonly #slots: (T | undefined)[];
  #head = 0;
  #size = 0;

  constructor(capacity: number) {
    if (!Number.isInteger(capacity) || capacity < 1) throw new RangeError('BoundedQueue: capacity must be a positive integer');
    this.capacity = capacity;
    this.#slots = new Array(Math.min(capacity, 16));
  }

  get size(): number {
    return this.#size;
  }

  /** @returns false, without adding the item, if the queue is full */
  push(item: T): boolean {
    if (this.#size === this.capacity) return false;
    if (this.#size === this.#slots.length) this.#grow();
    this.#slots[(this.#head + this.#size) % this.#slots.length] = item;
    this.#size++;
    return true;
  }

  shift(): T | undefined {
    if (this.#size === 0) return undefined;
    const item = this.#slots[this.#head];
    this.#slots[this.#head] = undefined;
    this.#head = (this.#head + 1) % this.#slots.length;
    this.#size--;
    return item;
  }

  /** Removes and returns all items, oldest first. */
  drain(): T[] {
    const items: T[] = [];
    while (this.#size > 0) items.push(this.shift() as T); // safe cast: the queue is not empty
    return items;
  }

  #grow(): void {
    const grown = Math.min(this.capacity, this.#slots.length * 2);
    const items = this.drain();
    this.#slots.length = grown;
    this.#slots.fill(undefined);
    this.#head = 0;
    for (const [i, item] of items.entries()) this.#slots[i] = item;
    this.#size = items.length;
  }
}
