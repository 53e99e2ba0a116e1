import { readFileSync, readlinkSync } from 'node:fs';

/** Cumulative counters of one network interface. */
export interface InterfaceCounters {
  readonly name: string;
  readonly receive: Counters;
  readonly transmit: Counters;
}

interface Counters {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly dropped: number;
}

/** Whether a process shares the kubelet's network namespace, so its counters are the host's. */
export function sharesNetwork(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net');
  } catch {
    return true; // The process exited, or access is denied: assume that it uses the host network.
  }
}

/** Counters of the interfaces in a process's network namespace, except loopback. */
export function networkCounters(pid: number): readonly InterfaceCounters[] {
  try {
    return parseNetDev(readFileSync(`/proc/${pid}/net/dev`, 'utf8'));
  } catch {
    return []; // the process exited
  }
}

/** @param text the contents of `/proc/<pid>/net/dev`; see proc(5) */
export function parseNetDev(text: string): readonly InterfaceCounters[] {
  return text.split('\n').flatMap((line) => {
    const [, name, values] = /^\s*([^:\s]+):\s*(.*)$/.exec(line) ?? [];
    if (name === undefined || values === undefined || name === 'lo') return [];
    const numbers = values.trim().split(/\s+/).map(Number);
    return [{ name, receive: countersAt(numbers, 0), transmit: countersAt(numbers, 8) }];
  });
}

function countersAt(numbers: readonly number[], from: number): Counters {
  const [bytes = 0, packets = 0, errors = 0, dropped = 0] = numbers.slice(from);
  return { bytes, packets, errors, dropped };
}
