import type { Clock } from '@flotilla/base';

/** How long a name stays in `RecentNames`. Kubernetes' admission plugins use the same TTL. */
const ttlMs = 30_000;

/** Names that expire 30 s after they were added. */
export class RecentNames {
  readonly #clock: Clock;
  /** Each name's expiry time. The entries are ordered by it, earliest first. */
  readonly #expiresAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(name: string): void {
    for (const oldest of this.#expiresAtMs.keys()) {
      if (this.has(oldest)) break;
      this.#expiresAtMs.delete(oldest);
    }
    this.#expiresAtMs.delete(name);
    this.#expiresAtMs.set(name, this.#clock.monotonicMs() + ttlMs);
  }

  has(name: string): boolean {
    const expiresAtMs = this.#expiresAtMs.get(name);
    return expiresAtMs !== undefined && expiresAtMs > this.#clock.monotonicMs();
  }
}
