import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The name of the leaf cgroup that a Flotilla process moves into, so that its original cgroup can enable
 * controllers for child cgroups. Child processes inherit it.
 */
const leaf = 'control';
/** The top-level cgroup of the pods that flotilla.service runs. */
export const unitPodsCgroup = 'flotilla';

/**
 * Finds or prepares a cgroup under which child cgroups can have limits. In cgroup v2, a cgroup with
 * processes cannot enable controllers for its children, so this process moves into a leaf, unless
 * it started in one.
 * @param root the directory that contains `proc/self/cgroup` and `sys/fs/cgroup`
 * @returns the directory of the parent for new cgroups, or undefined without cgroup v2
 * @throws Error if this user may not write to the cgroup
 */
export function prepareParentCgroup(root = '/'): string | undefined {
  const mounted = join(root, 'sys/fs/cgroup');
  if (!existsSync(join(mounted, 'cgroup.controllers'))) return undefined;
  const own = /^0::(.*)$/m.exec(readFileSync(join(root, 'proc/self/cgroup'), 'utf8'))?.[1] ?? '/';
  if (own.endsWith(`/${leaf}`)) return join(mounted, own.slice(0, -leaf.length - 1));
  if (own.endsWith('/system.slice/flotilla.service')) {
    // Under systemd, stay in the unit's cgroup, which journald uses to attribute log output, and put pods in
    // a top-level cgroup. Pods below the unit would block every restart, because systemd cannot start a
    // process in a cgroup that delegates controllers.
    mkdirSync(join(mounted, unitPodsCgroup), { recursive: true });
    return join(mounted, unitPodsCgroup);
  }
  const base = join(mounted, own);
  if (own === '/') return base; // the root cgroup may have both processes and children
  mkdirSync(join(base, leaf), { recursive: true });
  writeFileSync(join(base, leaf, 'cgroup.procs'), String(process.pid));
  return base;
}
