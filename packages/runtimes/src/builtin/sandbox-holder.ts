import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { identify, type ProcessIdentity } from '../local/proc.js';
import type { PodSandboxConfig } from '../runtime.js';
import { RuntimeError } from '../runtime.js';
import { launchFile } from './launch-folder.js';

/** Starts the process that holds a pod's namespaces. @throws RuntimeError with what went wrong in it */
export async function startHolder(config: PodSandboxConfig): Promise<ProcessIdentity> {
  const { hostAddress, hostIpc, hostname, shareProcesses, sysctls } = config;
  const flags = [
    '--uts',
    ...(hostIpc ? [] : ['--ipc']),
    ...(hostAddress === undefined ? ['--net'] : []),
    ...(shareProcesses ? ['--pid'] : []),
  ];
  const settings = Object.entries(sysctls).map(([name, value]) => `${name}=${value}`);
  const child = spawn(
    'unshare',
    [...flags, '/bin/sh', launchFile('sandbox.sh'), hostname, shareProcesses ? 'shared' : 'own', ...settings],
    {
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      cwd: '/',
      env: { PATH: process.env['PATH'] ?? '' },
    },
  );
  let problem = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    problem += text;
  });
  const ready = once(child.stdout, 'data').then(() => true);
  const ended = new Promise<false>((resolve) => {
    child.once('close', () => resolve(false));
    child.once('error', (error) => {
      problem = error.message;
      resolve(false);
    });
  });
  const started = await Promise.race([ready, ended]);
  const identity = started && child.pid !== undefined ? identify(child.pid) : undefined;
  if (identity === undefined) throw new RuntimeError(`the pod's namespaces cannot be made: ${problem.trim()}`);
  child.stdout.destroy();
  child.stderr.destroy();
  child.unref();
  return identity;
}
