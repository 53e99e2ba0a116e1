import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The leaf that a supervisor, or a daemon without one, moves into. Children are born there. */
const leaf = 'control';
/** The top-level cgroup of the pods that flotilla.service runs. */
export const unitPodsCgroup = 'flotilla';

/**
 * In cgroup v2 a group with members may have no groups below it that share out memory. So this process leaves its group for a leaf of it,
 * unless it was born in such a leaf.
 * @param root the file system that has `proc/self/cgroup` and `sys/fs/cgroup`
 * @returns the folder of the group that now has room for others
 * @throws Error when the group is not this user's; undefined without cgroup v2
 */
export function leaveRoomForGroups(root = '/'): string | undefined {
  const mounted = join(root, 'sys/fs/cgroup');
  if (!existsSync(join(mounted, 'cgroup.controllers'))) return undefined;
  const own = /^0::(.*)$/m.exec(readFileSync(join(root, 'proc/self/cgroup'), 'utf8'))?.[1] ?? '/';
  if (own.endsWith(`/${leaf}`)) return join(mounted, own.slice(0, -leaf.length - 1));
  if (own.endsWith('/system.slice/flotilla.service')) {
    // The unit's processes stay in its cgroup, by which journald attributes their output. Pods go beside it: systemd cannot start a process
    // in a cgroup that delegates controllers, so pods below it would block every restart.
    mkdirSync(join(mounted, unitPodsCgroup), { recursive: true });
    return join(mounted, unitPodsCgroup);
  }
  const base = join(mounted, own);
  if (own === '/') return base; // the root group may have both
  mkdirSync(join(base, leaf), { recursive: true });
  writeFileSync(join(base, leaf, 'cgroup.procs'), String(process.pid));
  return base;
}
