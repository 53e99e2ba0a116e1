import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { identify, type ProcessIdentity } from '../local/proc.js';
import type { PodSandboxConfig } from '../runtime.js';
import { RuntimeError } from '../runtime.js';
import { launchFile } from './launch-folder.js';
import { programEnvironment } from './run-program.js';

interface HolderOptions {
  /** Where to mount the pod's `/dev/shm`. */
  readonly shmDir: string | undefined;
  readonly holdsPids: boolean;
  /** How many group IDs exist in the pod's user namespace. */
  readonly idCount: number;
}

/** Starts the process that holds a pod's namespaces. @throws RuntimeError with what went wrong in it */
export async function startHolder(
  config: PodSandboxConfig,
  { shmDir = '', holdsPids, idCount }: HolderOptions,
): Promise<ProcessIdentity> {
  const { hostAddress, hostIpc, hostname } = config;
  const flags = [
    '--uts',
    ...(hostIpc ? [] : ['--ipc']),
    ...(hostAddress === undefined ? ['--net'] : []),
    ...(holdsPids ? ['--pid'] : []),
  ];
  const child = spawn(
    'unshare',
    [
      ...flags,
      '/bin/sh',
      launchFile('sandbox.sh'),
      hostname,
      holdsPids ? 'shared' : 'own',
      shmDir,
      ...sysctlFiles(config, idCount),
    ],
    {
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      cwd: '/',
      env: programEnvironment(),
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
  if (identity === undefined) throw new RuntimeError(`failed to set up the pod's namespaces: ${problem.trim()}`);
  child.stdout.destroy();
  child.stderr.destroy();
  child.unref();
  return identity;
}

/** Files and values in turn. As under containerd 2, every user may ping and bind low ports in a pod's own network. */
function sysctlFiles({ hostAddress, sysctls }: PodSandboxConfig, idCount: number): readonly string[] {
  const defaults = {
    'net.ipv4.ip_unprivileged_port_start': '0',
    'net.ipv4.ping_group_range': `0 ${Math.min(idCount, 2 ** 31) - 1}`,
  };
  return Object.entries({ ...(hostAddress === undefined && defaults), ...sysctls }).flatMap(([name, value]) => {
    // sysctl.d(5): if the first separator is a dot, dots and slashes are swapped.
    const path = /^[^./]*\//.test(name) ? name : name.replace(/[./]/g, (separator) => (separator === '.' ? '/' : '.'));
    return [`/proc/sys/${path}`, value];
  });
}
