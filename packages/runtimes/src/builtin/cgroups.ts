import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { leaveRoomForGroups } from '@flotilla/process';
import type { ContainerResources } from '../runtime.js';

/** Ours: processes that one container may have, so that one which forks without end harms nobody else. */
const processesMax = 8_192;
const cpuPeriodMicros = 100_000;
const controllers = ['memory', 'cpu', 'pids'] as const;

type Limits = Omit<ContainerResources, 'oomScoreAdj'>;

/** The name of a node's groups: several nodes may share a machine. */
export function cgroupNameOf(runtimeDir: string): string {
  return `flotilla-${createHash('sha256').update(runtimeDir).digest('hex').slice(0, 12)}`;
}

/** The groups below which pods get theirs. */
export interface CgroupHome {
  readonly version: 1 | 2;
  /** One folder a controller, or one for all. */
  readonly folders: readonly string[];
}

/**
 * Finds where this process may make control groups, and makes room there.
 * @param root the file system that has `proc/self/cgroup` and `sys/fs/cgroup`
 * @returns undefined where it may not: containers then have no limits
 */
export function openCgroupHome(name: string, root = '/'): CgroupHome | undefined {
  const lines = readText(join(root, 'proc/self/cgroup')).split('\n');
  const mounted = join(root, 'sys/fs/cgroup');
  try {
    const unified = leaveRoomForGroups(root);
    if (unified !== undefined) {
      try {
        return openUnified(unified, name);
      } catch {
        // Others are members of a session's group, which can have no limits below it then. Kubernetes' own kubelet uses the topmost, too.
        return openUnified(mounted, name);
      }
    }
    const folders = controllers.flatMap((controller) => {
      const path = lines.map((line) => line.split(':')).find(([, names]) => names?.split(',').includes(controller))?.[2];
      return path === undefined || !existsSync(join(mounted, controller)) ? [] : [join(mounted, controller, path, name)];
    });
    for (const folder of folders) mkdirSync(folder, { recursive: true });
    return folders.length === 0 ? undefined : { version: 1, folders };
  } catch {
    return undefined; // read-only, or another user's
  }
}

function openUnified(base: string, name: string): CgroupHome {
  const folder = join(base, name);
  share(base);
  mkdirSync(folder, { recursive: true });
  share(folder);
  return { version: 2, folders: [folder] };
}

/** Lets the groups below have limits of their own, as far as this one has the controllers. */
function share(folder: string): void {
  const available = readText(join(folder, 'cgroup.controllers')).trim().split(' ');
  const wanted = controllers.filter((controller) => available.includes(controller));
  if (wanted.length > 0) writeFileSync(join(folder, 'cgroup.subtree_control'), wanted.map((one) => `+${one}`).join(' '));
}

/** Makes a container's groups with its limits. @returns their folders; whoever writes himself into their `cgroup.procs` is a member */
export function makeGroups({ version, folders }: CgroupHome, container: string, resources: Limits): readonly string[] {
  return folders.map((home) => {
    const folder = join(home, container);
    mkdirSync(folder, { recursive: true });
    for (const [file, value] of Object.entries(limitsOf(version, resources)))
      if (existsSync(join(folder, file))) writeFileSync(join(folder, file), value);
    return folder;
  });
}

/** What the kernel's files are to say. */
export function limitsOf(version: 1 | 2, { memoryBytes, cpuMillis, cpuRequestMillis }: Limits): Readonly<Record<string, string>> {
  const quota = cpuMillis === undefined ? undefined : Math.max(1_000, Math.round((cpuMillis * cpuPeriodMicros) / 1_000));
  const shares = Math.min(262_144, Math.max(2, Math.round(((cpuRequestMillis ?? 0) * 1_024) / 1_000)));
  const limits =
    version === 2
      ? {
          'memory.max': memoryBytes === undefined ? undefined : String(memoryBytes),
          'cpu.max': quota === undefined ? undefined : `${quota} ${cpuPeriodMicros}`,
          // Kubernetes' conversion of shares.
          'cpu.weight': String(1 + Math.floor(((shares - 2) * 9_999) / 262_142)),
        }
      : {
          'memory.limit_in_bytes': memoryBytes === undefined ? undefined : String(memoryBytes),
          'cpu.cfs_period_us': quota === undefined ? undefined : String(cpuPeriodMicros),
          'cpu.cfs_quota_us': quota === undefined ? undefined : String(quota),
          'cpu.shares': String(shares),
        };
  const given = Object.entries({ ...limits, 'pids.max': String(processesMax) }).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given) as Record<string, string>; // what is undefined was left out
}

/** Whether the kernel has killed a member because the group had used up its memory. */
export function ranOutOfMemory(groups: readonly string[]): boolean {
  return groups.some((folder) =>
    ['memory.events', 'memory.oom_control'].some(
      (file) => Number(/^oom_kill (\d+)$/m.exec(readText(join(folder, file)))?.[1] ?? 0) > 0,
    ),
  );
}

/** Removes groups with what is below them. One that still has members stays. */
export function removeGroups(folders: readonly string[]): void {
  for (const folder of folders) {
    if (!existsSync(folder)) continue;
    const below = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    removeGroups(below.map(({ name }) => join(folder, name)));
    try {
      rmdirSync(folder);
    } catch {
      // its last member is on the way out; the next who cleans up takes it
    }
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
