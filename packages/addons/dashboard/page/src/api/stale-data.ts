import { signal } from '@preact/signals';

/** The sources whose data is shown although they cannot refresh it, each with the browser's time at which it was current. */
export const staleSources = signal<ReadonlyMap<object, number>>(new Map());

/** @param sinceMs undefined if the source is current again, or no longer shown */
export function setStale(source: object, sinceMs: number | undefined): void {
  if (staleSources.peek().get(source) === sinceMs) return;
  const next = new Map(staleSources.peek());
  if (sinceMs === undefined) next.delete(source);
  else next.set(source, sinceMs);
  staleSources.value = next;
}
