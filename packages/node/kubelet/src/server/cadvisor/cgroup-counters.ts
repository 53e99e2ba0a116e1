import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A container's cgroup statistics. Those that the kernel does not provide are omitted. */
export interface CgroupCounters {
  /** The cgroup path, exposed as the `id` label. */
  readonly path: string;
  readonly memoryUsageBytes?: number;
  readonly rssBytes?: number;
  readonly cacheBytes?: number;
  readonly swapBytes?: number;
  readonly cpuPeriods?: number;
  readonly cpuThrottledPeriods?: number;
  readonly cpuThrottledSeconds?: number;
  readonly reads?: number;
  readonly readBytes?: number;
  readonly writes?: number;
  readonly writtenBytes?: number;
}

interface Files {
  readonly proc: string;
  readonly cgroup: string;
}

const real: Files = { proc: '/proc', cgroup: '/sys/fs/cgroup' };

/**
 * @param pid any process in the container
 * @returns undefined if the container has no cgroup of its own, since the statistics would include
 * other processes
 */
export function cgroupCounters(pid: number, containerId: string, files: Files = real): CgroupCounters | undefined {
  const groups = readText(join(files.proc, String(pid), 'cgroup'))
    .split('\n')
    .map((line) => line.split(':'))
    .filter(([, , path = '']) => path.includes(containerId));
  const pathOf = (controller: string) => groups.find(([, names = '']) => names.split(',').includes(controller))?.[2];
  const unified = groups.find(([number]) => number === '0')?.[2];
  const memory = pathOf('memory');
  if (memory !== undefined) return version1(memory, (controller, file) => read1(files, controller, pathOf(controller), file));
  return unified === undefined ? undefined : version2(unified, (file) => readText(join(files.cgroup, unified, file)));
}

function version2(path: string, read: (file: string) => string): CgroupCounters {
  const memory = read('memory.stat');
  const cpu = read('cpu.stat');
  const io = read('io.stat');
  const sumOf = (name: string) => sum([...io.matchAll(new RegExp(`\\b${name}=(\\d+)`, 'g'))].map(([, value]) => Number(value)));
  return {
    path,
    ...known('memoryUsageBytes', number(read('memory.current'))),
    ...known('swapBytes', number(read('memory.swap.current'))),
    ...known('rssBytes', member(memory, 'anon')),
    ...known('cacheBytes', member(memory, 'file')),
    ...known('cpuPeriods', member(cpu, 'nr_periods')),
    ...known('cpuThrottledPeriods', member(cpu, 'nr_throttled')),
    ...known('cpuThrottledSeconds', member(cpu, 'throttled_usec'), 1e-6),
    ...(io !== '' && { reads: sumOf('rios'), readBytes: sumOf('rbytes'), writes: sumOf('wios'), writtenBytes: sumOf('wbytes') }),
  };
}

function version1(path: string, read: (controller: string, file: string) => string): CgroupCounters {
  const memory = read('memory', 'memory.stat');
  const cpu = read('cpu', 'cpu.stat');
  const [served, bytes] = ['blkio.throttle.io_serviced', 'blkio.throttle.io_service_bytes'].map((file) => read('blkio', file));
  const sumOf = (text: string, name: string) =>
    sum([...text.matchAll(new RegExp(`^\\d+:\\d+ ${name} (\\d+)$`, 'gm'))].map(([, value]) => Number(value)));
  return {
    path,
    ...known('memoryUsageBytes', number(read('memory', 'memory.usage_in_bytes'))),
    ...known('rssBytes', member(memory, 'total_rss')),
    ...known('cacheBytes', member(memory, 'total_cache')),
    ...known('swapBytes', member(memory, 'total_swap')),
    ...known('cpuPeriods', member(cpu, 'nr_periods')),
    ...known('cpuThrottledPeriods', member(cpu, 'nr_throttled')),
    ...known('cpuThrottledSeconds', member(cpu, 'throttled_time'), 1e-9),
    ...(served && { reads: sumOf(served, 'Read'), writes: sumOf(served, 'Write') }),
    ...(bytes && { readBytes: sumOf(bytes, 'Read'), writtenBytes: sumOf(bytes, 'Write') }),
  };
}

function read1({ cgroup }: Files, controller: string, path: string | undefined, file: string): string {
  return path === undefined ? '' : readText(join(cgroup, controller, path, file));
}

function known<K extends string>(name: K, value: number | undefined, unit = 1): { readonly [N in K]?: number } {
  // The cast is needed, because TypeScript widens the computed key to `string`.
  return (value === undefined ? {} : { [name]: value * unit }) as { readonly [N in K]?: number };
}

function number(text: string): number | undefined {
  return text === '' ? undefined : Number(text);
}

function member(text: string, name: string): number | undefined {
  return number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? '');
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return '';
  }
}
