import type { Draft, Toleration } from '@flotilla/api';

/**
 * Drops each toleration that another one covers; of equivalent ones, the first stays. Otherwise the
 * default 300 s would evict a pod whose class tolerates an unreachable node for longer.
 */
export function withoutRedundant(all: readonly Draft<Toleration>[]): Draft<Toleration>[] {
  // Indexed by scope, because comparing all pairs of a large pod's tolerations blocks the server.
  const longest = new Map<string, Draft<Toleration>>();
  for (const toleration of all) {
    const scope = scopeOf(toleration);
    const known = longest.get(scope);
    if (known !== undefined && secondsOf(known) >= secondsOf(toleration)) continue;
    longest.delete(scope); // keeps the map in the order of the list
    longest.set(scope, toleration);
  }
  return [...longest.values()].filter((toleration) =>
    enclosingScopes(toleration).every((scope) => {
      const other = longest.get(scope) ?? toleration;
      return other === toleration || secondsOf(other) < secondsOf(toleration);
    }),
  );
}

/** Identifies the set of taints that a toleration matches. */
function scopeOf({ key = '', operator, value = '', effect = '' }: Draft<Toleration>): string {
  return JSON.stringify([key, operator === 'Exists' ? null : value, effect]);
}

function enclosingScopes({ key = '', operator = '', value = '', effect = '' }: Draft<Toleration>): string[] {
  return ([effect, ''] as const).flatMap((wider) => [
    scopeOf({ key, operator, value, effect: wider }),
    scopeOf({ key, operator: 'Exists', effect: wider }),
    scopeOf({ operator: 'Exists', effect: wider }),
  ]);
}

function secondsOf({ tolerationSeconds }: Draft<Toleration>): number | bigint {
  return tolerationSeconds ?? Number.POSITIVE_INFINITY;
}
