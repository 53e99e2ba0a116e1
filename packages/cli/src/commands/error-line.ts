import { existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { AssertionError, ConfigError } from '@flotilla/base';
import { withVisibleControls } from '@flotilla/process';

const freeSpace = 'free some disk space and try again';
const checkPath = 'check the path';
const adviceByCode: Readonly<Record<string, string>> = {
  ENOSPC: freeSpace,
  EDQUOT: freeSpace,
  EROFS: 'use a directory on a writable file system',
  ENOENT: 'check the path, or restore the file if it was deleted',
  ENOTDIR: checkPath,
  EISDIR: 'name a file instead',
  ELOOP: checkPath,
  ENAMETOOLONG: checkPath,
  EMFILE: 'raise the limit with "ulimit -n"',
};

/**
 * Formats an error as kubectl does: the server's reason and message, or the plain message. System
 * errors say what to do. Only programming errors get a stack trace.
 */
export function errorLine(error: unknown): string {
  return withVisibleControls(describe(error));
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return `Error: ${String(error)}`;
  // OpenSSL's errors have a `reason` too.
  if ('reason' in error && typeof error.reason === 'string' && !('opensslErrorStack' in error) && !('library' in error))
    return `Error from server (${error.reason}): ${error.message}`;
  if (error instanceof ConfigError || error.name === 'ConnectionError') return `Error: ${error.message}`;
  if ([TypeError, ReferenceError, AssertionError].some((kind) => error instanceof kind)) return error.stack ?? error.message;
  const advice = adviceFor(error);
  return `Error: ${error.message}${advice === undefined ? '' : `; ${advice}`}`;
}

function adviceFor({ name, code = '', syscall = '', path }: NodeJS.ErrnoException): string | undefined {
  if (name === 'ProgramNotStarted') return code === 'ENOENT' ? 'install it, or add it to PATH' : undefined;
  if (code === 'ERR_MODULE_NOT_FOUND') return 'the installation is incomplete: rebuild or reinstall it';
  if (code === 'ENOENT' && syscall.startsWith('spawn')) return `install ${path}, or add it to PATH`;
  if (syscall === 'uv_cwd') return 'the current directory was deleted: change to another one';
  if (code !== 'EACCES' && code !== 'EPERM') return adviceByCode[code];

  const visible = path === undefined ? undefined : nearestVisible(path);
  if (visible === undefined) return 'check your permissions, or run this command with sudo';
  const { uid } = statSync(visible);
  if (uid === process.getuid?.()) return `check the permissions of ${visible}`;
  const owner = uid === 0 ? 'root: run this command with sudo' : `user ${uid}: run this command as that user`;
  return `${visible} belongs to ${owner}`;
}

function nearestVisible(path: string): string | undefined {
  if (existsSync(path)) return path;
  return dirname(path) === path ? undefined : nearestVisible(dirname(path));
}
