import { spawn } from 'node:child_process';
import { requireStdio } from '@flotilla/system';
import { ImageError } from '../image-error.js';

const busyExitCode = 75;

/** Releases a lock. Resolves once it is free. */
type Unlock = () => Promise<void>;

/**
 * Takes an exclusive lock, across processes and within this one. A flock(1) child holds it while
 * its pipe to this process is open, so the lock is released even if this process crashes.
 * @param path the lock file, which is created if missing and not deleted
 * @returns undefined if `wait` is false and the lock is held
 * @throws the signal's reason if it aborts first
 */
async function lockFile(path: string, options: { wait: false }): Promise<Unlock | undefined>;
async function lockFile(path: string, options?: { signal?: AbortSignal | undefined }): Promise<Unlock>;
async function lockFile(
  path: string,
  { wait = true, signal }: { wait?: boolean; signal?: AbortSignal | undefined } = {},
): Promise<Unlock | undefined> {
  signal?.throwIfAborted();
  const args = [
    ...(wait ? [] : ['--nonblock']),
    '--conflict-exit-code',
    String(busyExitCode),
    path,
    '/bin/sh',
    '-c',
    'echo && exec cat',
  ];
  const holder = requireStdio(spawn('flock', args, { stdio: 'pipe' }));

  const failed = (why: string) => new ImageError('FailedPrecondition', `lock ${path}: ${why}`);
  let said = '';
  holder.stderr.setEncoding('utf8').on('data', (text: string) => {
    said += text;
  });
  holder.stdin.on('error', () => {}); // Ignore pipe errors, because the `close` event reports an early exit of flock.
  const closed = new Promise<number | null>((resolve, reject) => {
    holder.once('error', (error) => reject(failed(error.message)));
    holder.once('close', resolve);
  });
  const locked = new Promise<'locked'>((resolve) => holder.stdout.once('data', () => resolve('locked')));

  const onAbort = () => {
    holder.kill();
    holder.stdin.end();
  };
  signal?.addEventListener('abort', onAbort, { once: true });
  try {
    const outcome = await Promise.race([locked, closed]);
    signal?.throwIfAborted();
    if (outcome === busyExitCode) return undefined;
    if (outcome !== 'locked') throw failed(said.trim() || `flock exited with ${outcome}`);
  } finally {
    signal?.removeEventListener('abort', onAbort);
  }

  return async () => {
    holder.stdin.end();
    await closed;
  };
}

export async function withLock<T>(path: string, signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
  const unlock = await lockFile(path, { signal });
  try {
    return await work();
  } finally {
    await unlock();
  }
}

/** Runs `work` under a lock, or does nothing if the lock is held. */
export async function withLockIfFree(path: string, work: () => Promise<void>): Promise<void> {
  const unlock = await lockFile(path, { wait: false });
  if (unlock === undefined) return;
  try {
    await work();
  } finally {
    await unlock();
  }
}
