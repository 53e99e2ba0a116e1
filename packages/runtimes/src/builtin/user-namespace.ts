import { readFileSync } from 'node:fs';
import type { UserNamespace } from './launch-files.js';

/** Reads off this process's own user namespace what can be had in it. */
export function readUserNamespace(uidMap = readFileSync('/proc/self/uid_map', 'utf8')): UserNamespace {
  const ranges = uidMap
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/).map(Number));
  const count = ranges.reduce((sum, [, , length = 0]) => sum + length, 0);
  const [inside, outside] = ranges[0] ?? [];
  return { nested: count < 2 ** 32 - 1 || inside !== outside, users: count > 1 };
}
