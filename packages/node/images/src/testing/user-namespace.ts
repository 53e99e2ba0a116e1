import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { feature, type Requirement } from '@flotilla/testing';

/**
 * Runs a program as root of a user namespace with 65,536 IDs and its own mount namespace, as in a
 * rootless cluster. Root needs no `/etc/subuid` entry for this.
 * @throws with the program's stderr if it fails
 */
export function runInUserNamespace(command: readonly string[]): Promise<string> {
  const isRoot = process.getuid?.() === 0;
  const script = 'echo ready; read -r go; exec unshare --mount "$@"';
  const mapping = isRoot ? ['--user'] : ['--map-root-user', '--map-auto'];
  const child = spawn('unshare', [...mapping, '/bin/sh', '-c', script, 'sh', ...command], { stdio: 'pipe' });
  let out = '';
  let said = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const isFirst = out === '';
    out += text;
    if (!isFirst) return;
    if (isRoot) for (const map of ['uid_map', 'gid_map']) writeFileSync(`/proc/${child.pid}/${map}`, '0 0 1\n1 100000 65535\n');
    child.stdin.end('go\n');
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said += text;
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => (code === 0 ? resolve(out.replace('ready\n', '')) : reject(new Error(`${code}: ${said}`))));
  });
}

/** A test requirement that is met if `runInUserNamespace` works on this host. */
export async function subordinateIds(): Promise<Requirement> {
  const [{ status }] = await Promise.allSettled([runInUserNamespace(['mount', '-t', 'tmpfs', 'none', '/mnt'])]);
  return feature('user namespaces with subordinate IDs (uidmap)', status === 'fulfilled');
}
