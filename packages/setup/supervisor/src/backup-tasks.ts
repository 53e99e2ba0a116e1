import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { backoffMs, type Clock, errorMessage, type Logger, type Random, sleep } from '@flotilla/base';
import { backupFiles, flotillaCommand, type StateDir } from '@flotilla/cluster';

const pollMs = 10_000;
const retry = { baseMs: 2_000, maxMs: 60_000 } as const;

interface Deps {
  readonly state: StateDir;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** Imports a prepared backup into the store. No API server may start before this resolves. */
export function importPreparedBackup(deps: Deps): Promise<void> {
  return runWhile(deps, 'import-store', () => existsSync(backupFiles(deps.state).storeToImport));
}

/** Restores the volumes of a prepared backup, then runs scheduled backups until the signal aborts. */
export async function runBackupTasks(deps: Deps): Promise<void> {
  const { clock, log, signal } = deps;
  const { restore, schedule, nextBackup } = backupFiles(deps.state);
  const isPostponed = () => existsSync(nextBackup) && Date.parse(readFileSync(nextBackup, 'utf8')) > clock.wallMs();
  try {
    await runWhile(deps, 'restore-volumes', () => existsSync(restore));
    for (;;) {
      await sleep(clock, pollMs, signal);
      await runWhile(deps, 'scheduled-backup', () => existsSync(schedule) && !isPostponed());
    }
  } catch (error) {
    if (!signal.aborted) log.error({ err: error }, 'scheduled backups have stopped; restart this host');
  }
}

/**
 * Runs a backup task for as long as `isDue` is true, with backoff after a failure. A child process runs it,
 * to keep the supervisor's memory small.
 */
async function runWhile({ state, clock, random, log, signal }: Deps, task: string, isDue: () => boolean): Promise<void> {
  const [executable, ...leading] = flotillaCommand;
  const args = [...leading, 'backup', 'task', task, `--state-dir=${state.root}`, `--pki-dir=${state.pki}`];
  for (let attempts = 1; isDue(); attempts++) {
    try {
      const { stderr } = await promisify(execFile)(executable, args, { signal });
      log.info({ task, output: stderr }, 'backup task finished');
    } catch (error) {
      signal.throwIfAborted();
      log.error({ task, error: errorMessage(error) }, 'backup task failed');
      await sleep(clock, backoffMs(attempts, retry, random), signal);
    }
  }
}
