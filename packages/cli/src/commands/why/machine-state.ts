import { hostname } from 'node:os';
import { hasReason } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { isMachine, type StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { ControlClient } from '@flotilla/supervisor';
import type { Finding, Report } from '@flotilla/why';

/** Whether the question was wrong, so that the state of the cluster does not explain the error. */
export function isUsersMistake(error: unknown): boolean {
  return error instanceof ConfigError || hasReason(error, 'NotFound', 'Forbidden');
}

/**
 * Says that the state directory's machine or local cluster is stopped or still starting, which the API cannot tell.
 * @param selection the flag that has selected the cluster, after a space
 */
export async function withMachineState(state: StateDir, selection: string, diagnose: () => Promise<Report>): Promise<Report> {
  const [result] = await Promise.allSettled([diagnose()]);
  const report = result.status === 'fulfilled' ? result.value : undefined;
  // Ignore a failure: the user may have a kubeconfig, but no access to the state directory.
  const found = await stateOf(state, selection, report?.findings.length !== 0).catch(() => undefined);

  if (result.status === 'rejected') {
    // A worker has no kubeconfig, which is a ConfigError too.
    const mayBeWorker = found?.reason === 'Stopped' && result.reason instanceof ConfigError;
    if (found === undefined || (isUsersMistake(result.reason) && !mayBeWorker)) throw result.reason;

    const skipped = [`the cluster's objects: ${errorMessage(result.reason)}`];
    return { summary: 'Nothing else can be checked until it runs.', findings: [found], skipped, checkedNothing: true };
  }

  const { summary, findings } = result.value;
  if (found === undefined) return result.value;
  if (found.reason === 'Starting') return { ...result.value, summary: `${summary} ${found.cause}, so a problem may pass.` };
  // Other control planes serve the API.
  return { ...result.value, findings: [found, ...findings], summary: `${found.cause}. Through another one: ${summary}` };
}

/** @param mayBeStarting whether to probe the processes, which takes a moment */
async function stateOf(state: StateDir, selection: string, mayBeStarting: boolean): Promise<Finding | undefined> {
  const saved = state.load();
  if (saved === undefined || saved.specs.length === 0) return undefined;
  const subject = isMachine(saved) ? 'This machine' : 'The cluster';
  const control = new ControlClient(state);

  if ((await control.supervisor()) === undefined) {
    if (!isMachine(saved)) return finding('Stopped', 'The cluster is not running', 'Start it.', `flotilla up${selection}`);
    const problem = (await import('@flotilla/machine')).machineProblem(state);
    if (problem === undefined) return finding('Stopped', 'This machine is stopped', 'Start it.', 'flotilla start');
    return finding('Stopped', `This machine is stopped: ${problem}`, 'Correct that. This shows its state:', 'flotilla status');
  }
  if (!mayBeStarting) return undefined;

  const [processes = [], problems] = await Promise.all([control.processes(), control.problems()]);
  const starting = processes
    .filter(({ isStarting, isStopped, paused, restarts }) => isStarting && !isStopped && !paused && restarts === 0)
    .map(({ name }) => name)
    .filter((name) => !problems.some(({ clause }) => clause.startsWith(`${name} `) && !clause.endsWith(' is stopped')));
  if (starting.length === 0) return undefined;
  const cause = `${subject} is still starting (not healthy yet: ${starting.join(', ')})`;
  return finding('Starting', cause, 'Wait a minute. If it stays so, this shows what holds it up:', `flotilla status${selection}`);
}

function finding(reason: 'Stopped' | 'Starting', cause: string, text: string, command: string): Finding {
  const chain = [{ apiVersion: '', kind: 'Host', name: hostname() }];
  return { id: reason, reason, cause, evidence: [], fix: { text, command }, chain, affected: chain };
}
