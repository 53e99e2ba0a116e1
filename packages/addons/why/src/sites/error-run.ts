import { isFailingPeriod, siteTraffic, type TrafficPeriod } from '@flotilla/api';
import { missedErrorsMax, siteErrors } from '../limits.ts';

/** Server errors that have lasted, without a scanner's. */
export interface ErrorRun {
  readonly requests: number;
  readonly errors: number;
  /** The starts of its first and last failing periods. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** False if the site has had no visitors for minutes. */
  readonly isOngoing: boolean;
  /** The start of the last period before it, unless the figures begin with it. */
  readonly healthyMs: number | undefined;
}

/**
 * The errors that no later successes have ended. Pauses are measured in requests and not in time, so the rule fits a quiet site as well as a busy one.
 * @param periods oldest first
 */
export function currentErrorRun(periods: readonly TrafficPeriod[], nowMs: number): ErrorRun | undefined {
  const visited = periods.filter(({ requests, strayErrors }) => requests > strayErrors);
  const last = visited.findLast(isFailingPeriod);
  if (last === undefined) return undefined;

  const run = { requests: 0, errors: 0, periods: 0, first: last };
  let pause = { requests: 0, errors: 0 };
  const isLong = (requests: number) => (requests * run.errors) / run.requests >= missedErrorsMax;
  for (const period of visited.slice(0, visited.indexOf(last) + 1).reverse()) {
    pause.requests += period.requests - period.strayErrors;
    pause.errors += period.errors - period.strayErrors;
    if (isFailingPeriod(period)) {
      run.requests += pause.requests;
      run.errors += pause.errors;
      run.periods++;
      run.first = period;
      pause = { requests: 0, errors: 0 };
    } else if (isLong(pause.requests)) break;
  }

  const { requests, errors, first } = run;
  const later = visited.slice(visited.indexOf(last) + 1);
  if (isLong(later.reduce((sum, period) => sum + period.requests - period.strayErrors, 0))) return undefined;
  const quietSeconds = nowMs / 1_000 - last.start;
  if (later.length > 0 && quietSeconds > siteErrors.recentSeconds) return undefined;

  const hasLasted = run.periods >= siteErrors.periodsMin || (later.length === 0 && quietSeconds > siteErrors.unansweredSeconds);
  if (errors < siteErrors.errorsMin || !hasLasted) return undefined;
  if (errors < siteTraffic.failingShare * requests) return undefined;

  const before = visited[visited.indexOf(first) - 1];
  return {
    requests,
    errors,
    firstMs: first.start * 1_000,
    lastMs: last.start * 1_000,
    isOngoing: quietSeconds <= siteErrors.recentSeconds,
    healthyMs: before && before.start * 1_000,
  };
}
