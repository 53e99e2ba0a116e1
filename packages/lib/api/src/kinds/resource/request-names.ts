import type { DeviceClaim } from '../../generated/types.js';
import type { Draft } from '../../objects.js';
import { all, context, eachUnindexed, type Rule, type Rules, transformed, untilError } from '../../validation/rules.js';
import { textThat } from '../../validation/value-rules.js';
import { boundedList } from './collections.js';
import { label } from './device-names.js';
import { requestsMax } from './limits.js';

const requestNames = context<ReadonlySet<string>>(new Set());

/** Applies rules that refer to the requests of the claim that `claimOf` finds. */
export function referringTo<T>(
  claimOf: (object: Partial<NoInfer<T>>) => Draft<DeviceClaim> | undefined,
  ...rules: Rules<T>
): Rule<T> {
  return requestNames.from<T>(
    (object) => {
      const names = new Set<string>();
      for (const { name = '', firstAvailable = [] } of claimOf(object)?.requests ?? []) {
        names.add(name);
        for (const subrequest of firstAvailable) names.add(`${name}/${subrequest.name ?? ''}`);
      }
      return names;
    },
    ...rules,
  );
}

const unknownRequest = "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

/** `gpu` for a request, or `gpu/large` for a subrequest. It belongs inside `referringTo`. */
export const requestReference: Rule<string> = untilError(
  textThat((name) => name.split('/').length <= 2, unknownRequest),
  all(
    transformed((name = '') => name.split('/'), eachUnindexed(label)),
    textThat((name) => requestNames.get().has(name), unknownRequest),
  ),
);

/** An empty list refers to all requests. */
export const requestReferences: Rule<readonly string[]> = boundedList(requestsMax, requestReference, String);
