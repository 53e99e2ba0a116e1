import { sleep } from '@flotilla/base';
import type { StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import { type ControlClient, lastLogLine } from '@flotilla/supervisor';

const pollMs = 100;
/** Looking for a failing process probes all of them, which would slow their start if it were done at every poll. */
const failureCheckMs = 2_000;
/** A process that has crashed this often during startup will not recover. */
const hopelessRestarts = 4;

export interface WaitContext {
  readonly state: StateDir;
  readonly control: ControlClient;
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

/**
 * Polls until `attempt` returns a value.
 * @param what names the thing waited for in the error
 * @throws ConfigError at the deadline, or sooner if a process keeps crashing or the supervisor has exited; it quotes that process's log
 */
export async function until<T>(what: string, context: WaitContext, attempt: () => Promise<T | undefined>): Promise<T> {
  let why = '';
  let checkedMs = systemClock.monotonicMs();
  for (;;) {
    try {
      const answer = await attempt();
      if (answer !== undefined) return answer;
    } catch (error) {
      why = error instanceof Error ? `: ${error.message}` : '';
    }
    if (systemClock.monotonicMs() > context.deadlineMs)
      throw new ConfigError(await explain(`timed out waiting for ${what}${why}`, context));
    if (systemClock.monotonicMs() - checkedMs >= failureCheckMs) {
      await failOnHopeless(context);
      checkedMs = systemClock.monotonicMs();
    }
    await sleep(systemClock, pollMs, context.signal);
  }
}

async function failOnHopeless(context: WaitContext): Promise<void> {
  const processes = await context.control.processes();
  if (processes === undefined && context.state.loadSupervisor() === undefined)
    throw new ConfigError(
      `the supervisor exited; was the cluster stopped by another command?\n  ${lastLogLine(context.state, 'supervisor')}`,
    );
  const hopeless = processes?.find(({ restarts, healthy }) => restarts >= hopelessRestarts && !healthy);
  if (hopeless === undefined) return;
  throw new ConfigError(`${hopeless.name} keeps failing: ${lastLogLine(context.state, hopeless.name)}`);
}

async function explain(text: string, context: WaitContext): Promise<string> {
  const processes = await context.control.processes();
  if (processes === undefined) return `${text}\n  supervisor: ${lastLogLine(context.state, 'supervisor')}`;
  const unhealthy = processes
    .filter(({ healthy }) => !healthy)
    .map(({ name }) => `  ${name}: ${lastLogLine(context.state, name)}`);
  return [text, ...unhealthy, `  logs: ${context.state.logs}`].join('\n');
}
