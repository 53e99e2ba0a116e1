/** The most that a handshake's timeout is extended by. Go's HTTP client allows as much for the TCP connection alone. */
const extensionMsMax = 30_000;

/**
 * Doubles the time for a server's TLS handshake after each timeout. A short timeout finds a hung server quickly, but if it
 * were fixed, an overloaded machine would abandon every handshake and stay overloaded with the retries.
 */
export class SlowHandshakes {
  readonly #extensionsMs = new Map<string, number>();

  /** How long a handshake may continue after the normal timeout. */
  extensionMs({ origin }: URL): number {
    return this.#extensionsMs.get(origin) ?? 0;
  }

  /** @param extensionMs the extension that the handshake had, so that concurrent timeouts count once */
  timedOut({ origin }: URL, timeoutMs: number, extensionMs: number): void {
    this.#extensionsMs.set(origin, Math.min(extensionMsMax, timeoutMs + 2 * extensionMs));
  }

  /** Reports a handshake that needed no extension. */
  wasQuick({ origin }: URL): void {
    this.#extensionsMs.delete(origin);
  }
}
