import type { Cancel } from '@flotilla/base';

/** Virtual time. Events run one at a time, ordered by due time and then by insertion. */
export class EventQueue {
  #nowMs = 0;
  #order = 0;
  readonly #heap: Event[] = [];

  get nowMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, run: () => void): Cancel {
    const event = { atMs: this.#nowMs + Math.max(0, delayMs), order: this.#order++, run };
    this.#push(event);
    return () => {
      event.run = cancelled;
    };
  }

  /** Runs every event that is due by `untilMs`, including those scheduled meanwhile. */
  runUntil(untilMs: number): void {
    for (let next = this.#take(untilMs); next !== undefined; next = this.#take(untilMs)) next.run();
    this.#nowMs = untilMs;
  }

  /**
   * Like `runUntil`, for async code: after each event, all promise chains run until they wait for
   * virtual time again. That code must not await anything other than this queue.
   * @param settle resolves when that has happened
   */
  async runSettled(untilMs: number, settle = settled): Promise<void> {
    await settle(); // lets work that the caller just started run first
    for (let next = this.#take(untilMs); next !== undefined; next = this.#take(untilMs)) {
      if (next.run === cancelled) continue;
      next.run();
      await settle();
    }
    this.#nowMs = untilMs;
  }

  #take(untilMs: number): Event | undefined {
    const next = this.#heap[0];
    if (next === undefined || next.atMs > untilMs) return undefined;
    this.#pop();
    this.#nowMs = next.atMs;
    return next;
  }

  #push(event: Event): void {
    const heap = this.#heap;
    let at = heap.push(event) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#swapIfBefore(at, parent)) break;
      at = parent;
    }
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    heap[0] = last;
    for (let at = 0; ;) {
      const left = 2 * at + 1;
      const right = 2 * at + 2;
      const child = before(heap[right], heap[left]) ? right : left;
      if (!this.#swapIfBefore(child, at)) break;
      at = child;
    }
  }

  #swapIfBefore(a: number, b: number): boolean {
    const first = this.#heap[a];
    const second = this.#heap[b];
    if (first === undefined || second === undefined || !before(first, second)) return false;
    this.#heap[a] = second;
    this.#heap[b] = first;
    return true;
  }
}

function cancelled(): void {}

interface Event {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
}

function before(a: Event | undefined, b: Event | undefined): boolean {
  if (a === undefined) return false;
  return b === undefined || a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}

/** Waits for one turn of the real event loop, so that all pending microtasks have run. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** Waits until all pending microtasks have run. It is faster than the default, but lets no real I/O or timer run. */
export async function microtasksSettled(): Promise<void> {
  await undefined;
  // A tick that is scheduled from a microtask runs when the microtask queue is empty.
  await new Promise((resolve) => process.nextTick(resolve));
}

/** Like the default, and also waits for real file operations, during which virtual time stands still. */
export async function settledWithFiles(): Promise<void> {
  do await settled();
  while (process.getActiveResourcesInfo().some((resource) => resource.startsWith('FSReq') || resource.endsWith('CloseReq')));
}
