import { dirname, join } from 'node:path';
import { readUnlessMissing } from '@flotilla/system';

export const stallResources = ['cpu', 'memory', 'io'] as const;

interface StallLine {
  /** The cumulative time for which tasks were stalled, in microseconds. */
  readonly total: number;
  /** The percentage of time for which tasks were stalled, over the last 10, 60 and 300 seconds. */
  readonly avg10: number;
  readonly avg60: number;
  readonly avg300: number;
}

/** Pressure stall information (PSI): for how long some, or all, tasks waited for a resource. */
interface Stall {
  readonly some: StallLine;
  readonly full: StallLine;
}

/** Pressure stall information for CPU, memory and I/O. A resource is absent if the kernel does not report it. */
export type Stalls = { readonly [R in (typeof stallResources)[number]]?: Stall | undefined };

const realFiles = { proc: '/proc', cgroup: '/sys/fs/cgroup' };

export function nodeStalls(files = realFiles): Stalls {
  return readStalls((resource) => join(files.proc, 'pressure', resource));
}

/**
 * Reads the pressure stall information of a container's cgroup and of its pod's cgroup. Requires cgroup v2.
 * @param pid any process of the container
 */
export function cgroupStalls(
  pid: number | undefined,
  containerId: string,
  files = realFiles,
): { container: Stalls; pod: Stalls } {
  const path = pid === undefined ? undefined : /^0::(.*)$/m.exec(readText(join(files.proc, String(pid), 'cgroup')))?.[1];
  // Search the cgroup path for the container ID, because the process may be in a child of the container's cgroup.
  const parts = path?.split('/') ?? [];
  const depth = parts.findIndex((part) => part.includes(containerId));
  if (depth < 0) return { container: {}, pod: {} };
  const dir = join(files.cgroup, ...parts.slice(0, depth + 1));
  const stallsIn = (group: string) => readStalls((resource) => join(group, `${resource}.pressure`));
  return { container: stallsIn(dir), pod: stallsIn(dirname(dir)) };
}

function readStalls(fileOf: (resource: string) => string): Stalls {
  return Object.fromEntries(stallResources.map((resource) => [resource, parseStall(readText(fileOf(resource)))]));
}

/** Parses a pressure file. A missing line yields zeros: before Linux 5.13, the CPU file has no `full` line. */
function parseStall(text: string): Stall | undefined {
  if (text === '') return undefined;
  const line = (kind: string): StallLine => {
    const value = (key: string) => Number(new RegExp(`^${kind} .*\\b${key}=([\\d.]+)`, 'm').exec(text)?.[1] ?? 0);
    return { total: value('total'), avg10: value('avg10'), avg60: value('avg60'), avg300: value('avg300') };
  };
  return { some: line('some'), full: line('full') };
}

/**
 * Reads a procfs or cgroup file. Returns an empty string if pressure stall information is disabled, or the
 * process or cgroup is gone.
 */
function readText(path: string): string {
  return readUnlessMissing(path, 'ENOTSUP', 'ESRCH', 'ENODEV', 'EACCES', 'EPERM');
}
