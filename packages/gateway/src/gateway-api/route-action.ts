import { parseGoDuration } from '@flotilla/api';
import { timerMsMax } from '@flotilla/base';
import { joinChanges } from '../forward/change.js';
import type { Action, Destination, Mirror } from '../routing/rule.js';
import { readFilters } from './filters.js';
import { RouteProblem } from './route-problem.js';
import type { BackendRef, MirrorFilter, RouteRule } from './types.js';
import { weightedChoice } from './weighted-choice.js';

/**
 * What a rule does with its requests.
 * @param prefix what their paths begin with, if that is all the rule says of them
 * @throws RouteProblem
 */
export function actionOf(
  { filters = [], backendRefs = [], timeouts }: RouteRule,
  prefix: string | undefined,
  resolve: (ref: BackendRef) => Destination,
): Action {
  const { change, redirect, cors, mirrors } = readFilters(filters, prefix);
  const backends = backendRefs.map((ref) => {
    const own = readFilters(ref.filters ?? [], prefix);
    if (own.redirect !== undefined || own.cors !== undefined || own.mirrors.length > 0)
      throw new RouteProblem('RequestRedirect, RequestMirror and CORS are supported only on a rule, not on a backendRef');
    return { item: withChange(resolve(ref), joinChanges(change, own.change)), weight: ref.weight ?? 1 };
  });
  const timeoutMs = timeoutOf(timeouts);
  return {
    ...{ choose: weightedChoice(backends), missingCode: 500 },
    ...(redirect !== undefined && { redirect }),
    ...(cors !== undefined && { cors }),
    ...(mirrors.length > 0 && { mirrors: mirrors.map((one) => mirrorOf(one, withChange(resolve(one.backendRef), change))) }),
    ...(timeoutMs !== undefined && { timeoutMs }),
  };
}

/** A redirect that changes nothing: of the method, it may, so that it is no mistake for sure. */
export function leadsToItself({ filters = [] }: RouteRule): boolean {
  return filters.some(({ requestRedirect: one }) => {
    if (one === undefined) return false;
    return one.scheme === undefined && one.hostname === undefined && one.port === undefined && one.path === undefined;
  });
}

function withChange(destination: Destination, change: Destination['change']): Destination {
  return change === undefined ? destination : { ...destination, change };
}

function mirrorOf({ percent, fraction }: MirrorFilter, destination: Destination): Mirror {
  const { numerator, denominator = 100 } = fraction ?? { numerator: percent ?? 100 };
  const next = weightedChoice([
    { item: true, weight: numerator },
    { item: false, weight: Math.max(denominator - numerator, 0) },
  ]);
  return { destination, isDue: () => next() === true };
}

/** Of both limits the shorter one: a request is sent to one pod. 0: none; undefined: nothing is said of it. */
function timeoutOf({ request, backendRequest }: RouteRule['timeouts'] = {}): number | undefined {
  const limits = [request, backendRequest].flatMap((text) => (text === undefined ? [] : durationMs(text)));
  if (limits.length === 0) return undefined;
  const shortest = Math.min(...limits.filter((ms) => ms > 0));
  return shortest > timerMsMax ? 0 : shortest; // whoever allows more allows everything
}

function durationMs(text: string): number {
  try {
    return parseGoDuration(text);
  } catch (error) {
    throw new RouteProblem(error instanceof Error ? error.message : String(error));
  }
}
