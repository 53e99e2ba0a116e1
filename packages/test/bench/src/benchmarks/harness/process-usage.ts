import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { ignoreCodes } from '@flotilla/base';

/** USER_HZ: the kernel's unit in /proc, 100 on every Linux that Node.js runs on. */
export const ticksPerSecond = 100;

export interface Usage {
  /** CPU time on all cores since the process started. */
  readonly cpuMs: number;
  readonly rssBytes: number;
}

/** Reads a process's resource usage from /proc. */
export function processUsage(pid: number): Usage {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const rss = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return {
    cpuMs: ((Number(fields[11]) + Number(fields[12])) / ticksPerSecond) * 1_000,
    rssBytes: Number(rss ?? 0) * 1_024,
  };
}

/** Private memory plus the process's share of shared pages, so that sizes can be added up. */
export function pssBytes(pid: number): number {
  return Number(/^Pss:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1] ?? 0) * 1_024;
}

/** The CPU time of these processes together. */
export function totalCpuMs(pids: Iterable<number>): number {
  return [...pids].reduce((sum, pid) => sum + processUsage(pid).cpuMs, 0);
}

/** Starts counting the CPU time of named processes, and returns a function that reads the milliseconds used since. */
export function meterCpu(pids: ReadonlyMap<string, number>): () => [name: string, ms: number][] {
  const started = Array.from(pids, ([name, pid]) => ({ name, pid, ...processUsage(pid) }));
  return () => started.map(({ name, pid, cpuMs }) => [name, processUsage(pid).cpuMs - cpuMs]);
}

export function exitedChildrenCpuMs(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[13]) + Number(fields[14])) / ticksPerSecond) * 1_000;
}

/** The CPU time of a process's running threads. It is read in nanoseconds, since a tick is longer than most single operations. */
export function threadsCpuMs(pid: number): number {
  return sumOverThreads(pid, (thread) => Number.parseInt(readFileSync(`${thread}/schedstat`, 'utf8'), 10) / 1e6);
}

/** The CPU time of a process and its descendants, running or exited. */
export function treeCpuMs(pid: number): number {
  const childrenOf = (thread: string): readonly string[] => readFileSync(`${thread}/children`, 'utf8').match(/\d+/g) ?? [];
  const childrenMs = sumOverThreads(pid, (thread) => childrenOf(thread).reduce((ms, child) => ms + treeCpuMs(Number(child)), 0));
  return exitedChildrenCpuMs(pid) + threadsCpuMs(pid) + childrenMs;
}

/** @param read gets a thread's directory in /proc */
function sumOverThreads(pid: number, read: (thread: string) => number): number {
  let ms = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      ms += read(`/proc/${pid}/task/${thread}`);
    } catch (error) {
      ignoreCodes('ENOENT', 'ESRCH')(error); // the thread or child has exited
    }
  }
  return ms;
}

/** How far a process's resident size rises above its current value during `work`. */
export async function rssRiseBytes(pid: number, work: () => Promise<unknown>): Promise<number> {
  writeFileSync(`/proc/${pid}/clear_refs`, '5'); // resets the peak resident size
  const { rssBytes } = processUsage(pid);
  await work();
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1_024 - rssBytes;
}
