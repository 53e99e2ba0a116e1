import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync } from 'node:fs';
import { privileged, type Requirement } from '@flotilla/testing';

/**
 * Mounts a FUSE file system named `dead` that has no server, so that every access blocks, as on a hard NFS mount whose server is down.
 * @returns a function that makes all pending and later accesses fail instead
 */
export function mountHungFileSystem(path: string): () => void {
  mkdirSync(path, { recursive: true });
  const device = openSync('/dev/fuse', 'r+');
  const options = 'fd=3,rootmode=40000,user_id=0,group_id=0,allow_other';
  execFileSync('mount', ['-n', '--internal-only', '--no-canonicalize', '-t', 'fuse', '-o', options, 'dead', path], {
    stdio: ['ignore', 'ignore', 'inherit', device],
  });
  return () => closeSync(device);
}

export const fuse: Requirement = () => privileged() ?? (existsSync('/dev/fuse') ? undefined : '/dev/fuse');
