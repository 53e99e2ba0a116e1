import { compareQuantities, parseQuantity, quantityText } from '@flotilla/api';

type Usage = Readonly<Record<string, string>>;

/** A quota's `status.used` at an earlier sync. */
export interface UsageSample {
  readonly used: Usage;
}

/**
 * Decides which values of a recount to accept. API servers charge a quota just before the object is
 * stored, so a recount may be too low. A value is accepted if it is at least the one in the status.
 * A lower one is raised by the charges since an earlier sync: objects that were charged before then
 * are in the cache by now, or were never created.
 * @param earlier a sync old enough for its charged objects to have reached the cache, if any
 * @returns the usage, and `open` if a value was not accepted and must be checked again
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

/** Returns the count plus the growth from `earlier` to `current`, but at most `current`. */
function withRecentCharges(counted: string, current: string, earlier: string | undefined): string {
  if (earlier === undefined || compareQuantities(current, earlier) < 0) return current;
  const released = parseQuantity(earlier).nano - parseQuantity(counted).nano;
  const { nano, format } = parseQuantity(current);
  return released > 0n ? quantityText({ nano: nano - released, format }) : current;
}
