import { compareQuantities, parseQuantity, quantityText } from '@flotilla/api';

type Usage = Readonly<Record<string, string>>;

/** A quota's `status.used` at an earlier sync. */
export interface UsageSample {
  readonly used: Usage;
}

/**
 * Computes a quota's new `status.used` from a recount of cached objects. Admission adds usage just before an
 * object is stored, so a recount may be too low. A value below the current status is therefore increased by
 * the usage that admission added since an earlier sync; objects admitted before then are cached by now, or
 * were never created.
 * @param earlier the usage at a sync old enough for its admitted objects to have reached the cache, if any
 * @returns the usage, and `open: true` if a recounted value was not accepted and must be checked again
 */
export function confirmCount(
  counted: Usage,
  current: Usage,
  earlier: UsageSample | undefined,
): { readonly used: Usage; readonly open: boolean } {
  let open = false;
  const used = Object.entries(counted).map(([name, amount]) => {
    const before = current[name];
    if (before === undefined || compareQuantities(amount, before) >= 0 || earlier?.used[name] === before) return [name, amount];
    open = true;
    return [name, withRecentCharges(amount, before, earlier?.used[name])];
  });
  return { used: Object.fromEntries(used), open };
}

/** Returns the recounted usage plus what admission has added recently (`current` minus `earlier`), capped at `current`. */
function withRecentCharges(counted: string, current: string, earlier: string | undefined): string {
  if (earlier === undefined || compareQuantities(current, earlier) < 0) return current;
  const released = parseQuantity(earlier).nano - parseQuantity(counted).nano;
  const { nano, format } = parseQuantity(current);
  return released > 0n ? quantityText({ nano: nano - released, format }) : current;
}
