import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';

/** @returns an empty text if the process has exited, or if this user may not inspect it */
export function readProcessFile(pid: string, name: string, root: string): string {
  try {
    return readFileSync(join(root, 'proc', pid, name), 'utf8');
  } catch (error) {
    return ignoreCodes('ENOENT', 'ESRCH', 'EACCES', 'EPERM')(error) ?? '';
  }
}

/** Whether a process is in the cgroup of flotilla.service. Pods are not. */
export function isInUnit(pid: string, root: string): boolean {
  return /\/flotilla\.service$/m.test(readProcessFile(pid, 'cgroup', root));
}
