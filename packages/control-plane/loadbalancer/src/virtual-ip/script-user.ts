import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { errorMessage, hasCode } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { ProgramFailed, readUnlessMissing, runProgramSync } from '@flotilla/system';

export interface ScriptUser {
  readonly uid: number;
  readonly gid: number;
}

interface Script {
  readonly where: string;
  readonly command: string;
  readonly user: readonly string[] | undefined;
  readonly mustBeSecure: boolean;
}

/**
 * Returns the user for a script, as keepalived does: the configured one, else `keepalived_script`
 * if it exists.
 * @returns undefined for this process's user
 * @throws ConfigError
 */
export function scriptUser({ where, command, user: [name, group] = [], mustBeSecure }: Script): ScriptUser | undefined {
  const entry = getent('passwd', name ?? 'keepalived_script');
  if (entry === undefined && name !== undefined) throw new ConfigError(`${where}: there is no user "${name}" to run the script`);
  const gid = group === undefined ? entry?.[3] : getent('group', group)?.[2];
  if (gid === undefined && group !== undefined) throw new ConfigError(`${where}: there is no group "${group}" to run the script`);
  const user = entry && { uid: Number(entry[2]), gid: Number(gid) };
  const writable = mustBeSecure && (user?.uid ?? process.getuid?.()) === 0 ? writableByOthers(where, command) : undefined;
  if (writable !== undefined)
    throw new ConfigError(
      `${where}: enable_script_security forbids running this script as root: other users can write to ${writable}`,
    );
  return user;
}

/** The exit code of getent(1) for a name that does not exist. */
const noSuchEntry = 2;

/** @throws ConfigError if the lookup fails, because a script whose default user does not exist runs as root */
function getent(database: 'passwd' | 'group', name: string): readonly string[] | undefined {
  try {
    return runProgramSync(['getent', database, '--', name]).stdout.trim().split(':');
  } catch (error) {
    if (error instanceof ProgramFailed && error.exitCode === noSuchEntry) return undefined;
    if (hasCode(error, 'ENOENT')) {
      const lines = readUnlessMissing(`/etc/${database}`).split('\n');
      return lines.find((line) => line.startsWith(`${name}:`))?.split(':');
    }
    const reason = error instanceof ProgramFailed ? `getent exited with ${error.signal ?? error.exitCode}` : errorMessage(error);
    throw new ConfigError(`cannot look up "${name}": ${reason}; check that "getent ${database}" works`);
  }
}

/**
 * Checks the script's executable and its parent directories.
 * @returns the first path that a non-root user can modify, if any
 */
function writableByOthers(where: string, command: string): string | undefined {
  const [program = ''] = command.trim().split(/\s+/);
  const candidates = program.includes('/') ? [program] : (process.env['PATH'] ?? '').split(':').map((one) => join(one, program));
  const found = candidates.find((path) => existsSync(path));
  if (found === undefined) throw new ConfigError(`${where}: enable_script_security cannot check "${program}": no such program`);
  const ancestors = (path: string): readonly string[] => (path === '/' ? [path] : [path, ...ancestors(dirname(path))]);
  return [resolve(found), realpathSync(found)].flatMap(ancestors).find((path) => {
    const stats = statSync(path);
    const isSticky = stats.isDirectory() && (stats.mode & 0o1000) !== 0;
    return stats.uid !== 0 || (!isSticky && (stats.mode & (stats.gid === 0 ? 0o002 : 0o022)) !== 0);
  });
}
