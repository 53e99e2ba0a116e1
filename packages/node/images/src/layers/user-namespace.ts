import { readFileSync } from 'node:fs';

/** Which privileged file operations this process can perform when it unpacks an image. */
export interface FilePrivileges {
  /** Whether this process can chown files to other users. */
  readonly owners: boolean;
  /** Whether this process can create device nodes and set `trusted.*` extended attributes. */
  readonly privileged: boolean;
}

/**
 * Detects this process's file privileges. Root on the host has all of them. Root in a user namespace can only
 * chown, and only to mapped IDs.
 */
export function filePrivileges(
  uidMap = readFileSync('/proc/self/uid_map', 'utf8'),
  uid = process.getuid?.() ?? 0,
): FilePrivileges {
  const idCount = uidMap
    .trim()
    .split('\n')
    .reduce((sum, line) => sum + Number(line.trim().split(/\s+/)[2]), 0);
  return { owners: uid === 0 && idCount > 1, privileged: uid === 0 && idCount === 2 ** 32 - 1 };
}
