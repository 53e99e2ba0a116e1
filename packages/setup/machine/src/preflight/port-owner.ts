import { readdirSync, readlinkSync } from 'node:fs';
import { readIfPossible } from '@flotilla/system';

const listening = '0A';

/**
 * Finds the process that listens on a local TCP port.
 * @param root the mount point of procfs
 * @returns such as `kubelet (pid 812)`; undefined if there is none, or this user cannot see it
 */
export function portHolder(port: number, root = '/proc'): string | undefined {
  const inodes = ['net/tcp', 'net/tcp6'].flatMap((table) =>
    read(`${root}/${table}`)
      .split('\n')
      .slice(1)
      .map((line) => line.trim().split(/\s+/))
      .filter(([, local = '', , state]) => state === listening && Number.parseInt(local.split(':').at(-1) ?? '', 16) === port)
      .map((fields) => `socket:[${fields[9]}]`),
  );
  if (inodes.length === 0) return undefined;
  const pid = readdirSync(root).find((name) => /^\d+$/.test(name) && holdsAny(`${root}/${name}/fd`, inodes));
  return pid === undefined ? undefined : `${read(`${root}/${pid}/comm`).trim()} (pid ${pid})`;
}

function holdsAny(folder: string, sockets: readonly string[]): boolean {
  try {
    return readdirSync(folder).some((file) => {
      try {
        return sockets.includes(readlinkSync(`${folder}/${file}`));
      } catch {
        return false; // the file descriptor was closed after it was listed
      }
    });
  } catch {
    return false; // the process has exited, or belongs to another user
  }
}

function read(path: string): string {
  // Ignore read errors, because the owner of a port is only a hint in an error message.
  return readIfPossible(path) ?? '';
}
