import type { Endpoint } from './backend.js';

/**
 * Rotates through endpoints, keeping one position per endpoint array. This relies on `Backends` returning the
 * same array until its Service changes.
 */
export class RoundRobin {
  readonly #positions = new WeakMap<readonly Endpoint[], number>();

  /** Returns all endpoints, rotated to start at the next round-robin position. */
  order(endpoints: readonly Endpoint[]): readonly Endpoint[] {
    if (endpoints.length < 2) return endpoints;
    const first = this.#positions.get(endpoints) ?? 0;
    this.#positions.set(endpoints, (first + 1) % endpoints.length);
    return [...endpoints.slice(first), ...endpoints.slice(0, first)];
  }
}
