import { execFile } from 'node:child_process';
import { program, requires } from '@flotilla/testing';

/** The test options for tests that require the upstream etcdctl binary. */
export const withEtcdctl = { timeout: 60_000, ...requires(program('etcdctl')) };

/** Without TLS, etcdctl 3.4 sends a member's whole URL as `:authority`, which HTTP/2 forbids. */
export function withoutScheme(endpoints: string): string {
  return endpoints.replaceAll('http://', '');
}

/**
 * Runs `etcdctl` without TLS against the comma-separated `endpoints`.
 * @returns its standard output
 * @throws Error with its output if it fails
 */
export function etcdctl(endpoints: string, args: string, input?: string): Promise<string> {
  const env = { ...process.env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: withoutScheme(endpoints) };
  return new Promise((resolve, reject) => {
    const child = execFile('etcdctl', args.split(' '), { env }, (error, stdout, stderr) => {
      if (error) reject(new Error(stdout + stderr));
      else resolve(stdout);
    });
    child.stdin?.end(input);
  });
}
