/** How far the API server's clock is ahead of the browser's. */
let offsetMs = 0;

/** The time on the API server's clock, to which all of the cluster's timestamps refer. The browser's may be wrong. */
export function clusterNowMs(): number {
  return Date.now() + offsetMs;
}

/**
 * Corrects the clock by as little as an API response requires. Its date was read at some time during the request,
 * and is rounded down to a second.
 */
export function adjustClock(dateHeader: string | null, sentMs: number): void {
  const dateMs = Date.parse(dateHeader ?? '');
  if (Number.isNaN(dateMs)) return;
  offsetMs = Math.min(Math.max(offsetMs, dateMs - Date.now()), dateMs + 1_000 - sentMs);
}
