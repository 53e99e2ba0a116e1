import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigError } from '@flotilla/process';
import type { SavedCluster } from '../state-dir.js';
import { shellQuote } from '../verbs/env/index.js';
import { runcSupplier } from './bring-runc.js';
import type { ClusterFile, RemoteHost } from './cluster-file.js';
import { hasPackage, installPackage, packOwn } from './install.js';
import { RemoteShell } from './ssh.js';

const flotilla = '/usr/local/bin/flotilla';
const kubeconfig = '/var/lib/flotilla/kubeconfig';
const savedCluster = '/var/lib/flotilla/cluster.json';

type Run = (host: RemoteHost, command: string) => Promise<string>;

/**
 * Makes machines a cluster, from another one. What is done already is left as it is, so that a second run adds what is missing.
 * @param tell is given a line for each step of each machine
 * @returns the administrator's kubeconfig
 * @throws ConfigError that begins with the name of the machine
 */
export async function createCluster(file: ClusterFile, tell: (host: string, line: string) => void): Promise<string> {
  const shells = new Map([...file.controlPlanes, ...file.nodes].map((host) => [host, new RemoteShell(host)]));
  const shellOf = (host: RemoteHost): RemoteShell => {
    const shell = shells.get(host);
    if (shell === undefined) throw new RangeError(`no shell for ${host.name}`);
    return shell;
  };
  const [first, ...others] = file.controlPlanes;
  if (first === undefined) throw new ConfigError('a cluster needs a control plane');
  const run: Run = (host, command) =>
    shellOf(host).run(command, { tell: (line) => void (/^\[/.test(line) && tell(host.name, line)) });
  try {
    await installEverywhere([...shells.values()], run, tell);
    const flagsOf = (host: RemoteHost) =>
      [...machineFlags(host), ...(file.both.includes(host) ? ['--schedulable'] : [])].map(shellQuote).join(' ');
    await run(first, `${flotilla} init ${flagsOf(first)} ${file.initFlags.map(shellQuote).join(' ')}`);
    const endpoint = endpointOf(await run(first, `cat ${savedCluster}`));
    const join = async (hosts: readonly RemoteHost[], printer: string) => {
      const areMembers = await Promise.all(hosts.map((host) => isMember(host, endpoint, run)));
      const missing = hosts.filter((_, i) => !areMembers[i]);
      if (missing.length === 0) return;
      const command = (await run(first, `${flotilla} ${printer}`)).trim().replace(/^flotilla/, flotilla);
      await allOrFirstError(missing.map(async (host) => void (await run(host, `${command} ${flagsOf(host)}`))));
    };
    await allOrFirstError([join(others, 'certs upload'), join(file.nodes, 'token create --ttl 1h --print-join-command')]);
    return await shellOf(first).run(`cat ${kubeconfig}`);
  } finally {
    for (const shell of shells.values()) shell.close();
  }
}

/**
 * Everything comes from here: machines may have no internet. Those that run another version already get this one one after the other, control
 * planes first, so that the cluster goes on meanwhile.
 */
async function installEverywhere(
  shells: readonly RemoteShell[],
  run: Run,
  tell: (host: string, line: string) => void,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-package-'));
  const running: RemoteShell[] = [];
  try {
    const file = await packOwn(folder);
    const digest = createHash('sha256').update(readFileSync(file)).digest('hex').slice(0, 16);
    const install = async (shell: RemoteShell) => {
      await installPackage(shell, file, digest);
      tell(shell.host.name, '[install] flotilla installed');
    };
    const bringRunc = runcSupplier(folder);
    await allOrFirstError(
      shells.map(async (shell) => {
        if (await hasPackage(shell, digest)) tell(shell.host.name, '[install] flotilla is there');
        else if ((await run(shell.host, `cat ${savedCluster} 2>/dev/null || true`)) === '') await install(shell);
        else running.push(shell);
        if (await bringRunc(shell)) tell(shell.host.name, '[install] runc copied');
      }),
    );
    for (const shell of shells.filter((one) => running.includes(one))) {
      await install(shell);
      await run(shell.host, `${flotilla} upgrade apply`);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** What is a machine of this cluster already is only started. @throws ConfigError when it is one of another */
async function isMember(host: RemoteHost, endpoint: string, run: Run): Promise<boolean> {
  const saved = await run(host, `cat ${savedCluster} 2>/dev/null || true`);
  if (saved === '') return false;
  const other = endpointOf(saved);
  if (other !== endpoint)
    throw new ConfigError(
      `${host.name}: belongs to ${other === '' ? 'a cluster of "flotilla up"' : `the cluster at ${other}`}; "flotilla reset" there makes it free`,
    );
  await run(host, `${flotilla} start`);
  return true;
}

/** Empty for a cluster that was not made of machines. */
function endpointOf(saved: string): string {
  const { machine } = JSON.parse(saved) as SavedCluster; // `StateDir.save` wrote it there
  return machine?.settings.controlPlaneEndpoint ?? '';
}

function machineFlags({ name, internalAddress }: RemoteHost): readonly string[] {
  return [`--node-name=${name}`, `--apiserver-advertise-address=${internalAddress}`];
}

/** Nobody is left in the middle: the error is thrown when all have ended. */
async function allOrFirstError(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}
