import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, constants, fstatSync, ftruncateSync, lstatSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type Clock, errorMessage, NotYet, waitFor } from '@flotilla/base';
import { ConfigError, systemClock } from '@flotilla/process';
import { isDiskFull } from '@flotilla/system';
import { runtimeDirectory, type StateDir } from './state-dir.js';

const pollDelayMs = 200;
/** Longer than a first `init` takes on a slow machine. */
export const lockWaitMs = 600_000;

export interface LockRequest {
  /** Names this process in the messages of others. It must have no secrets. */
  readonly holder: string;
  /** How long to wait for another holder. */
  readonly waitMs: number;
  /** Receives a line for each holder that has to be waited for. */
  readonly print?: (line: string) => void;
  readonly clock?: Clock;
}

/**
 * Takes an exclusive lock among this user's processes on this machine. The lock is not reentrant.
 *
 * It is a flock(2) on a descriptor that no child inherits, so it ends with this process, however that ends. Its file is outside
 * the state directory, which `init` has yet to create and `reset` deletes.
 * @param subject what the lock protects
 * @returns a function that releases it
 * @throws ConfigError if another process still has it after `waitMs`
 */
export async function takeLock(
  subject: string,
  { holder, waitMs, print, clock = systemClock }: LockRequest,
): Promise<() => void> {
  // Other systems run only the commands of a workstation, and have no flock(1).
  if (process.platform !== 'linux') return () => {};
  const path = lockPath(subject);
  const endMs = clock.monotonicMs() + waitMs;
  let announced = '';

  const attempt = async () => {
    const fd = tryLock(path);
    if (typeof fd === 'number') return fd;

    const rival = fd.rival || 'another command is running on this machine';
    if (clock.monotonicMs() >= endMs) throw new ConfigError(`${rival}; wait until it ends`);
    if (rival !== announced) print?.(`Waiting, because ${rival}`);
    announced = rival;
    return new NotYet();
  };
  const fd = await waitFor('a lock', attempt, { clock, delayMs: pollDelayMs });

  let isHeld = true;
  const release = () => {
    if (!isHeld) return;
    isHeld = false;
    process.off('exit', release);
    rmSync(path, { force: true });
    closeSync(fd);
  };
  process.on('exit', release);
  describeHolder(fd, holder);
  return release;
}

/**
 * Lets one process at a time write a state directory's keys and certificates. It is separate from the commands' lock, because a
 * command may hold that lock while it waits for a renewal by the supervisor or by a child. `write` must not call this again.
 */
export async function withKeysLock<T>({ pki }: StateDir, write: () => Promise<T>): Promise<T> {
  const release = await takeLock(pki, { holder: 'a renewal of the certificates', waitMs: lockWaitMs });
  try {
    return await write();
  } finally {
    release();
  }
}

export function lockPath(subject: string): string {
  const hash = createHash('sha256').update(subject).digest('hex').slice(0, 12);
  return join(runtimeDirectory(), `flotilla-${process.getuid?.()}-${hash}.lock`);
}

/** @returns the locked descriptor, or what the holder has written into the file */
function tryLock(path: string): number | { readonly rival: string } {
  for (;;) {
    const fd = openLockFile(path);
    let isLocked = false;
    try {
      if (!flock(fd, path)) return { rival: readFileSync(fd, 'utf8') };
      // The last holder may have deleted the file since it was opened, and a lock on a deleted file excludes nobody.
      isLocked = lstatSync(path, { throwIfNoEntry: false })?.ino === fstatSync(fd).ino;
      if (isLocked) return fd;
    } finally {
      if (!isLocked) closeSync(fd);
    }
  }
}

/** In /tmp, another user may have created the file or a link of its name. */
function openLockFile(path: string): number {
  const failure = (why: string) => new ConfigError(`cannot lock ${path}: ${why}; remove the file if it exists, and try again`);
  let fd: number;
  try {
    fd = openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o600);
  } catch (error) {
    throw failure(errorMessage(error));
  }
  if (fstatSync(fd).uid === process.getuid?.()) return fd;
  closeSync(fd);
  throw failure('it belongs to another user');
}

/** Node.js has no flock(2). The child locks the open file that it shares with this process, so the lock outlasts the child. */
function flock(fd: number, path: string): boolean {
  const { status, stderr, error } = spawnSync('flock', ['-n', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', fd],
    env: { PATH: `${process.env['PATH'] ?? ''}:/usr/bin:/bin`.replace(/^:/, '') },
    encoding: 'utf8',
  });
  if (error !== undefined) throw new ConfigError(`cannot lock ${path}: ${error.message}; install flock, which is in util-linux`);
  if (status === 0) return true;
  if (status === 1 && stderr === '') return false;
  throw new ConfigError(`cannot lock ${path}: ${stderr.trim() || 'flock was interrupted'}; try again`);
}

function describeHolder(fd: number, holder: string): void {
  try {
    ftruncateSync(fd);
    writeSync(fd, `${holder} is running on this machine as process ${process.pid}`);
  } catch (error) {
    // The lock works without the text, and `reset` must work on a full disk.
    if (!isDiskFull(error)) throw error;
  }
}
