import { readFileSync } from 'node:fs';
import { ignoreCodes } from '@flotilla/base';

/**
 * Ignores the /proc errors that mean a process is gone: it has exited, or `hidepid` hides its PID, which now
 * belongs to another user.
 */
const ignoreGone = ignoreCodes('ENOENT', 'ESRCH', 'EACCES', 'EPERM');

/** The unit of the times in /proc/pid/stat. */
const ticksPerSecond = 100;

/** Identifies a process even if its PID is reused. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Clock ticks after boot at which it started (proc(5), field 22 of /proc/pid/stat). */
  readonly startTicks: number;
  /** The kernel's boot ID, because the same PID and start time can recur after a reboot. Absent in older pid files. */
  readonly bootId?: string;
}

/** @returns undefined when no such process runs; a zombie counts as gone */
export function identify(pid: number): ProcessIdentity | undefined {
  try {
    const identity = parseIdentity(readFileSync(`/proc/${pid}/stat`, 'utf8'));
    return identity && { ...identity, bootId: readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim() };
  } catch (error) {
    return ignoreGone(error);
  }
}

/**
 * @param stat the contents of /proc/pid/stat
 * @returns undefined for a zombie or malformed text
 */
export function parseIdentity(stat: string): ProcessIdentity | undefined {
  const pid = Number.parseInt(stat, 10);
  const fields = statFields(stat);
  if (Number.isNaN(pid) || fields[0] === 'Z') return undefined;
  return { pid, startTicks: Number(fields[19]) };
}

/**
 * Reads a pid file.
 * @returns undefined if it is missing, or was partly written before a crash
 */
export function readIdentity(file: string): ProcessIdentity | undefined {
  try {
    // The cast is safe, because only this package writes the pid file.
    return JSON.parse(readFileSync(file, 'utf8')) as ProcessIdentity;
  } catch (error) {
    return error instanceof SyntaxError ? undefined : ignoreCodes('ENOENT', 'ENOTDIR')(error);
  }
}

export function isAlive(identity: ProcessIdentity): boolean {
  const now = identify(identity.pid);
  return now?.startTicks === identity.startTicks && (identity.bootId === undefined || identity.bootId === now.bootId);
}

/** The only child of a wrapper process such as `nsenter`, or undefined if it has none yet. */
export function childOf(pid: number): ProcessIdentity | undefined {
  try {
    const [child = ''] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ');
    return child === '' ? undefined : identify(Number(child));
  } catch (error) {
    return ignoreGone(error);
  }
}

/** Resident memory in bytes; 0 when the process is gone. */
export function residentBytes(pid: number): number {
  try {
    const kilobytes = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return Number(kilobytes ?? 0) * 1_024;
  } catch (error) {
    return ignoreGone(error) ?? 0;
  }
}

/** User and system time of a process and of the children that it waited for; 0 when the process is gone. */
export function cpuSeconds(pid: number): number {
  try {
    const ticks = statFields(readFileSync(`/proc/${pid}/stat`, 'utf8')).slice(11, 15);
    return ticks.reduce((sum, field) => sum + Number(field), 0) / ticksPerSecond;
  } catch (error) {
    return ignoreGone(error) ?? 0;
  }
}

/** Whether a process's main thread waits for an event; false if the process is gone. */
export function isSleeping(pid: number): boolean {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state] = statFields(stat);
    return state === 'S';
  } catch (error) {
    return ignoreGone(error) ?? false;
  }
}

/** The fields after the command name, which may itself contain parentheses. */
function statFields(stat: string): readonly string[] {
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/**
 * Signals a process unless it has exited or its PID was reused.
 * @returns false if the process is gone
 */
export function signalProcess(identity: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (!isAlive(identity)) return false;
  try {
    process.kill(identity.pid, signal);
    return true;
  } catch (error) {
    return ignoreCodes('ESRCH')(error) ?? false;
  }
}
