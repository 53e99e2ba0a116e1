// Helpers with which `up`, `init` and `join` wait for processes to start.
import { readFileSync } from 'node:fs';
import { cpuSeconds, type StateDir } from '@flotilla/cluster';
import type { ProcessStatus } from '../supervisor.ts';
import { lastLogLine, lastProblem } from './last-log-line.ts';

/**
 * A starting process counts as making progress each time it has used this many CPU seconds, which is more
 * than mere retrying uses.
 */
const workingSeconds = 5;
/** The supervisor goes on retrying a restore after this many failures, but commands stop waiting for it. */
const restoreFailuresMax = 3;

/**
 * Returns one string per process that changes as its startup progresses. Until a process is healthy, the only
 * sign of progress is the time that it spends running or waiting for a CPU. Afterwards only the waiting counts: it shows that the
 * process has work which a slow machine delays, whereas the caller's own polls make it run.
 */
export function processMilestones(processes: readonly ProcessStatus[]): readonly string[] {
  const work = (pid: number) => Math.floor((cpuSeconds(pid) + runQueueSeconds(pid)) / workingSeconds);
  return processes.map(({ name, healthy, pid, restore }) => {
    if (restore !== undefined) return `${restore.task} ${work(restore.pid)}`;
    return healthy ? `${name} healthy ${Math.floor(runQueueSeconds(pid) / workingSeconds)}` : `${name} ${work(pid)}`;
  });
}

/**
 * Returns the reason to stop waiting for the processes, or undefined if they may still start.
 * @param restartsMax a process that has crashed this often will not recover
 */
export function startupFailure(state: StateDir, processes: readonly ProcessStatus[], restartsMax: number): string | undefined {
  const hopeless = processes.find(({ restarts, healthy }) => restarts >= restartsMax && !healthy);
  if (hopeless !== undefined) return `${hopeless.name} keeps failing: ${lastLogLine(state, hopeless.name)}`;

  // A restore also fails for as long as the store is starting.
  if (processes.some(({ component, healthy }) => component === 'store' && !healthy)) return undefined;

  const { task, error, failures = 0 } = processes.find(({ restore }) => restore !== undefined)?.restore ?? {};
  // Only the import counts, because the review of a snapshot begins while "flotilla restore" still waits for the other members.
  if (task !== 'import-store' || error === undefined || failures < restoreFailuresMax) return undefined;
  return `the restore failed: ${error}`;
}

/** @returns 0 if the process is gone, or the kernel keeps no scheduler statistics */
function runQueueSeconds(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1] ?? 0) / 1e9;
  } catch {
    // Errors are ignored, because the result is only used to extend a deadline.
    return 0;
  }
}

/**
 * Names the process that most likely holds up the others: the one that restarted most, or else the
 * first unhealthy one in start order.
 * @returns undefined if all are healthy
 */
export function processCause(state: StateDir, processes: readonly ProcessStatus[]): string | undefined {
  const [worst] = processes.filter(({ healthy }) => !healthy).sort((a, b) => b.restarts - a.restarts);
  if (worst === undefined) return undefined;

  const { name, restarts, paused, restore } = worst;
  if (restore?.error !== undefined) return `the restore failed: ${restore.error}`;
  if (restore !== undefined) return `${name} waits for the restore`;
  if (paused) return `${name} is paused`;

  const problem = lastProblem(state, name);
  const condition = restarts > 0 ? `keeps exiting (${restarts} restarts)` : 'is not healthy';
  return problem === undefined ? `${name} ${condition}, and has logged no error` : `${name} ${condition}: ${problem}`;
}
