import { readlinkSync } from 'node:fs';
import { listPids } from '../local/proc.js';
import { sumOf } from '../local/process-sums.js';
import type { ContainerStats } from '../runtime.js';

/** Sums up /proc over the pid namespace that each container's main process leads. One pass over all processes, made only when somebody asks. */
export function statsByNamespace(
  containers: readonly { readonly id: string; readonly pid: number; readonly dir: string }[],
): ReadonlyMap<string, ContainerStats> {
  const members = new Map<string, number[]>();
  for (const pid of containers.length === 0 ? [] : listPids()) {
    const namespace = pidNamespace(pid);
    if (namespace !== undefined) members.set(namespace, [...(members.get(namespace) ?? []), pid]);
  }
  return new Map(
    containers.map(({ id, pid, dir }) => [id, { ...sumOf(members.get(pidNamespace(pid) ?? '') ?? []), written: dir }]),
  );
}

function pidNamespace(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`);
  } catch {
    return undefined; // gone, or another user's
  }
}
