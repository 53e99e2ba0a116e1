import { errorMessage, NotYet, ProgressDeadline, waitFor } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import { openCluster, type StateDir } from '@flotilla/cluster';
import { ConfigError, progressPrinter, systemClock } from '@flotilla/process';
import { type ControlClient, lastLogLine, processCause, processMilestones, startupFailure } from '@flotilla/supervisor';

/** A poll may probe several processes through the supervisor and the port forwarder, which takes CPU time from their start. */
const pollMs = 300;
/**
 * How often to check for failing processes. The check probes all of them, so running it at every poll would
 * slow their start.
 */
const failureCheckMs = 2_000;
/** A process that has crashed this often during startup will not recover. */
const startupRestartsMax = 4;
/** Without `--timeout`: how long to wait without progress, and in total. */
const stalledMs = 120_000;
const waitMsMax = 30 * 60_000;
/** After this long, a startup step prints what it is waiting for. */
const quietMs = 30_000;
/** The time limit for diagnosing a failed wait before its error is reported. */
const diagnosisMs = 10_000;

export interface WaitContext {
  readonly state: StateDir;
  readonly control: ControlClient;
  readonly deadline: ProgressDeadline;
  readonly signal: AbortSignal;
  /** The value of `--timeout`. */
  readonly timeoutMs?: number | undefined;
  /** Returns additional startup milestones, besides process states. Each new one extends the deadline. */
  readonly observe?: () => Promise<readonly string[]>;
}

/** @param timeoutMs the value of `--timeout`, which progress does not extend */
export function startupDeadline(timeoutMs: number | undefined): ProgressDeadline {
  return new ProgressDeadline(systemClock, timeoutMs ?? stalledMs, timeoutMs ?? waitMsMax);
}

/**
 * Polls until `attempt` returns a value.
 * @param what names the thing waited for in the error
 * @throws ConfigError at the deadline, or sooner if a process keeps crashing or the supervisor has exited; it quotes that process's log
 */
export function until<T>(what: string, context: WaitContext, attempt: () => Promise<T | undefined>): Promise<T> {
  const poll = async () => {
    const result = await attempt();
    return result === undefined ? new NotYet() : result;
  };
  return waitDuringStartup(what, context, poll, () => true);
}

/**
 * Runs an idempotent step, and repeats it while the API is unreachable or overloaded.
 * @throws as `until`; any other error of the step
 */
export function retryTransientErrors<T>(what: string, context: WaitContext, step: () => Promise<T>): Promise<T> {
  return waitDuringStartup(what, context, step, isTransientError);
}

function waitDuringStartup<T>(
  what: string,
  context: WaitContext,
  attempt: () => Promise<T | NotYet>,
  isRetried: (error: unknown) => boolean,
): Promise<T> {
  const { deadline, signal } = context;
  let checkedMs = systemClock.monotonicMs();
  deadline.reached(what);
  return waitFor(what, attempt, {
    clock: systemClock,
    signal,
    deadline,
    delayMs: pollMs,
    isRetried,
    async afterAttempt() {
      if (systemClock.monotonicMs() - checkedMs < failureCheckMs) return;
      await checkProgress(context);
      checkedMs = systemClock.monotonicMs();
    },
    progress: progressPrinter(systemClock, quietMs),
    timeoutError: async (subject) => new ConfigError(await explain(`timed out waiting for ${subject}`, context)),
  });
}

async function checkProgress(context: WaitContext): Promise<void> {
  const processes = await context.control.processes();
  if (processes === undefined && context.state.loadSupervisor() === undefined)
    throw new ConfigError(
      `the supervisor exited; was the cluster stopped by another command?\n  ${lastLogLine(context.state, 'supervisor')}`,
    );
  // Treat a failed `observe` call as no progress. If the wait times out, its own error reports the cause.
  const observed = (await context.observe?.().catch(() => undefined)) ?? [];
  for (const milestone of [...processMilestones(processes ?? []), ...observed]) context.deadline.reached(milestone);
  const failure = startupFailure(context.state, processes ?? [], startupRestartsMax);
  if (failure !== undefined) throw new ConfigError(failure);
}

/** Adds the latest log line of each unhealthy process to an error message, and a final line with the cause. */
async function explain(text: string, context: WaitContext): Promise<string> {
  const processes = await context.control.processes();
  if (processes === undefined)
    return `${text}\nCause: the supervisor does not respond: ${lastLogLine(context.state, 'supervisor')}`;
  const unhealthy = processes
    .filter(({ healthy }) => !healthy)
    .map(({ name }) => `  ${name}: ${lastLogLine(context.state, name)}`);
  const cause =
    processCause(context.state, processes) ?? (await diagnosedCause(context)) ?? `${text}, although every process is healthy`;
  return [text, ...unhealthy, `  logs: ${context.state.logs}`, `Cause: ${cause}`].join('\n');
}

/** The first finding of `flotilla why`. */
async function diagnosedCause({ state }: WaitContext): Promise<string | undefined> {
  const { diagnoseCluster } = await import('@flotilla/why');
  const client = await openCluster({ stateDir: state.root });
  const cancel = systemClock.after(diagnosisMs, () => void client.close());
  try {
    return (await diagnoseCluster(client)).findings[0]?.cause.replace(/\p{Cc}+/gu, ' ');
  } catch (error) {
    return `the API does not respond: ${errorMessage(error)}`;
  } finally {
    cancel();
    await client.close();
  }
}
