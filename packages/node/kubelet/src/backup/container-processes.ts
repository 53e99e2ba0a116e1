import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { ignoreCodes } from '@flotilla/base';
import { listPids, readStat } from '@flotilla/runtimes';

export interface RunningContainer {
  readonly id: string;
  /** The PID of one of the container's processes, if the runtime reports one. */
  readonly pid: number | undefined;
  /** Whether the container has its own mount namespace. */
  readonly ownRoot: boolean;
}

/**
 * Finds a container's processes, parents first: those in its cgroup, or on a node without cgroups,
 * those in its mount namespace or session, and their descendants.
 */
export function processesOf({ id, pid, ownRoot }: RunningContainer): readonly number[] {
  const all = listPids().flatMap((listedPid) => readStat(listedPid) ?? []);
  let members = all.filter((stat) => unlessGone(() => readFileSync(`/proc/${stat.pid}/cgroup`, 'utf8'))?.includes(id));
  if (members.length === 0 && pid !== undefined) {
    const scopeOf = (otherPid: number) =>
      ownRoot ? unlessGone(() => readlinkSync(`/proc/${otherPid}/ns/mnt`)) : readStat(otherPid)?.sessionId;
    const scope = scopeOf(pid);
    // Never match on the mount namespace or session of the kubelet or PID 1: a privileged container can enter
    // the host's mount namespace.
    const isPrivate = ![undefined, scopeOf(process.pid), scopeOf(1)].includes(scope);
    members = all.filter((stat) => stat.pid === pid || (isPrivate && scopeOf(stat.pid) === scope));
  }
  const memberPids = new Set(members.map((member) => member.pid));
  const found = new Set(members.filter(({ parentPid }) => !memberPids.has(parentPid)).map((member) => member.pid));
  for (const parent of found) {
    for (const child of all) if (child.parentPid === parent) found.add(child.pid);
  }
  return [...found];
}

/** The state letters of a process's threads, as in `ps`. Empty if it has exited. */
export function threadStates(pid: number): string {
  const threads = unlessGone(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads.map((thread) => readStat(Number(thread))?.state ?? '').join('');
}

/** @returns undefined if the process has exited, or belongs to another user */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    return ignoreCodes('ENOENT', 'ESRCH', 'EACCES', 'EPERM')(error);
  }
}
