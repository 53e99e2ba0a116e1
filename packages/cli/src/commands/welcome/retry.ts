import { cpus, loadavg } from 'node:os';
import { type Clock, errorMessage, NotYet, type ProgressDeadline, waitFor } from '@flotilla/base';
import { progressPrinter } from '@flotilla/process';

const pollMs = 500;
/** After this long, a step prints what it is waiting for. */
const quietMs = 30_000;

export interface RetryContext {
  readonly clock: Clock;
  readonly deadline: ProgressDeadline;
  /** Returns milestones. Each new one extends the deadline. */
  readonly observe?: () => Promise<readonly string[]>;
  readonly isOverloaded?: () => boolean;
}

/**
 * Repeats `attempt` until it succeeds. Healthy hosts may still lack leaders and add-ons, for minutes if the
 * machine is overloaded. This container cannot see their processes work, so overload itself extends the deadline.
 * @throws ConfigError at the deadline
 */
export function retry<T>(what: string, waiting: RetryContext, attempt: () => Promise<T>): Promise<T> {
  const { clock, deadline, observe, isOverloaded = () => (loadavg()[0] ?? 0) > 2 * cpus().length } = waiting;
  const notYet = async (error: unknown) => {
    // A failure to observe is no progress. If the wait times out, the attempt's error is the cause.
    for (const milestone of (await observe?.().catch(() => [])) ?? []) deadline.reached(milestone);
    const overloaded = isOverloaded();
    if (overloaded) deadline.reached(`overloaded at ${Math.floor(clock.monotonicMs() / 10_000)}`);
    return new NotYet(`${what}${overloaded ? ' on an overloaded machine' : ''}: ${errorMessage(error)}`);
  };
  deadline.reached(what);
  const progress = progressPrinter(clock, quietMs);
  return waitFor(what, () => Promise.resolve().then(attempt).catch(notYet), { clock, deadline, delayMs: pollMs, progress });
}
