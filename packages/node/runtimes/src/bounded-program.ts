import { type ChildProcess, spawn } from 'node:child_process';
import type { Clock } from '@flotilla/base';
import { systemClock } from '@flotilla/process';
import { signalQuietly } from './local/proc.js';

/** A process was killed because it did not answer. */
export class TimedOut extends Error {
  override readonly name = 'TimedOut';
  readonly waitedMs: number;
  /** Resolves when the process has gone. SIGKILL does not end a process in uninterruptible sleep, so that may be never. */
  readonly exited: Promise<void>;

  constructor(program: string, waitedMs: number, exited: Promise<void>) {
    super(`${program} did not finish within ${waitedMs / 1_000} s`);
    this.waitedMs = waitedMs;
    this.exited = exited;
  }
}

interface Bounds {
  readonly timeoutMs: number;
  readonly clock?: Clock;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a program that may block on a file system. At the timeout or abort, it kills the program and its children, such as
 * mount.nfs, and rejects without waiting for their exit.
 * @returns the standard output
 * @throws TimedOut, the signal's reason, or an Error with the command and its standard error
 */
export function runBounded(command: readonly string[], { timeoutMs, clock = systemClock, signal }: Bounds): Promise<string> {
  const [file = '', ...args] = command;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const child = spawn(file, args, { cwd: '/', detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    const exited = new Promise<void>((resolveExit) => child.once('exit', () => resolveExit()));
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        output[name] += text;
      });

    const stopWaiting = () => {
      cancelTimer();
      signal?.removeEventListener('abort', onAbort);
    };
    const abandon = (reason: unknown) => {
      stopWaiting();
      killGroup(child);
      child.unref();
      child.stdout?.destroy();
      child.stderr?.destroy();
      reject(reason);
    };
    const onAbort = () => abandon(signal?.reason);
    const cancelTimer = clock.after(timeoutMs, () => abandon(new TimedOut(file, timeoutMs, exited)));
    signal?.addEventListener('abort', onAbort);
    child.once('error', abandon);
    child.once('close', (code) => {
      stopWaiting();
      if (code === 0) resolve(output.stdout);
      else reject(new Error(`Command failed: ${command.join(' ')}\n${output.stderr}`));
    });
  });
}

/** Kills a process that was spawned with `detached`, and its children. */
export function killGroup({ pid, exitCode, signalCode }: ChildProcess): void {
  if (pid !== undefined && exitCode === null && signalCode === null) signalQuietly(-pid, 'SIGKILL');
}
