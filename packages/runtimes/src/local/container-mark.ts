import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { containerIdVariable } from './container-files.js';
import { listPids, pidsWithEnvironment, readStat } from './proc.js';

const prlimit = '/usr/bin/prlimit';

/**
 * A number that every process of a container carries as a soft limit on real-time CPU time, which nobody else sets and which binds no
 * ordinary process. Children inherit it wherever they go, and unlike the environment it survives what daemons do to become one: nginx
 * overwrites its own when it changes its title.
 */
export function markOf(containerId: string): number {
  return createHash('sha256').update(containerId).digest().readUIntBE(0, 6);
}

/** The words before a command that mark it and all that it starts; none where the program for it is missing. */
export function marked(containerId: string): readonly string[] {
  return existsSync(prlimit) ? [prlimit, `--rttime=${markOf(containerId)}:`, '--'] : [];
}

/** Every process of the container, except `parent` and the OCI runtime in its session, which may carry the mark too. */
export function pidsOfContainer(containerId: string, parent: number | undefined): readonly number[] {
  const line = new RegExp(`^Max realtime timeout +${markOf(containerId)} `, 'm');
  const carriesMark = (pid: number) => {
    try {
      return line.test(readFileSync(`/proc/${pid}/limits`, 'latin1'));
    } catch {
      return false; // gone
    }
  };
  const found = new Set([...pidsWithEnvironment(`${containerIdVariable}=${containerId}`), ...listPids().filter(carriesMark)]);
  return [...found].filter((pid) => pid !== parent && pid !== process.pid && readStat(pid)?.sessionId !== parent);
}
