import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeGroups } from '../builtin/cgroups.js';
import type { PodSandboxConfig } from '../runtime.js';
import type { CgroupDriver } from './runtime-facts.js';

/** Kubernetes' groups: `kubepods`, in it one for each class of pods but the guaranteed, in those one for each pod. */
function podCgroup({ podUid, cgroupParent }: Pick<PodSandboxConfig, 'podUid' | 'cgroupParent'>): readonly string[] {
  return ['kubepods', ...(cgroupParent === '' ? [] : [cgroupParent]), `pod${podUid}`];
}

/** How the runtime is told below which group a pod belongs. @param root `--cgroup-root` */
export function cgroupParent(driver: CgroupDriver, root: string, pod: Pick<PodSandboxConfig, 'podUid' | 'cgroupParent'>): string {
  const path = podCgroup(pod);
  // A slice's name is its whole path, in which `-` leads downwards.
  if (driver === 'SYSTEMD') return `${path.map((part) => part.replaceAll('-', '_')).join('-')}.slice`;
  return join('/', root, ...path);
}

/** Removes a pod's own group; the runtime removes only those of containers, and systemd its slices. */
export function removePodCgroup(parent: string, root = mounted): void {
  if (parent.startsWith('/')) removeGroups(hierarchies(root).map((hierarchy) => join(hierarchy, parent)));
}

/** How many processes a container has now, and one of them; none where nobody counts them. */
export function processesOf(
  parent: string,
  containerId: string,
): { readonly processes: number; readonly pid: number | undefined } {
  // containerd's and CRI-O's names, below a group of files and below a slice of systemd.
  const groups = parent.startsWith('/')
    ? [join(parent, containerId), join(parent, `crio-${containerId}`)]
    : ['cri-containerd', 'crio'].map((runtime) => join(slicePath(parent), `${runtime}-${containerId}.scope`));
  for (const hierarchy of hierarchies())
    for (const group of groups) {
      const processes = Number(readText(join(hierarchy, group, 'pids.current')));
      const pid = Number.parseInt(readText(join(hierarchy, group, 'cgroup.procs')), 10);
      if (processes > 0) return { processes, pid: pid > 0 ? pid : undefined };
    }
  return { processes: 0, pid: undefined };
}

/** `a-b.slice` → `a.slice/a-b.slice` */
function slicePath(slice: string): string {
  const parts = slice.replace(/\.slice$/, '').split('-');
  return join(...parts.map((_part, index) => `${parts.slice(0, index + 1).join('-')}.slice`));
}

const mounted = '/sys/fs/cgroup';

/** One folder a controller, or one for all. */
function hierarchies(root = mounted): readonly string[] {
  if (existsSync(join(root, 'cgroup.controllers'))) return [root];
  return existsSync(root) ? readdirSync(root).map((name) => join(root, name)) : [];
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
