import { mkdtempSync, readFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { refuseDowngrade, shellQuote } from '@flotilla/cluster';
import { ConfigError, flotillaVersion } from '@flotilla/process';
import { withTemporary } from '@flotilla/system/internal/with-temporary.js';
import { joinConfiguration } from '../cluster/join-command.js';
import { type Archive, installedArchive } from '../distribution/archive.js';
import { hostsEntryScript } from '../local/hosts-entry.js';
import type { LoadDaemon } from '../settings/check-values.js';
import type { SettingsRequest } from '../settings/request.js';
import { checkFile } from './check-file.js';
import { checkHosts } from './check-hosts.js';
import type { ClusterFile, RemoteHost } from './cluster-file.js';
import { createStore } from './create-store.js';
import {
  applyFileSettings,
  canChangeSettings,
  fixedConfig,
  initConfigWithFiles,
  isFixedFlag,
  readFileSettings,
} from './file-settings.js';
import { type HostState, readHostStates } from './host-states.js';
import { endpointFlags } from './init-plan.js';
import { packageInstaller } from './install.js';
import { archiveInstaller } from './install-archive.js';
import { runcSupplier } from './install-runc.js';
import { prepareHost } from './prepare-host.js';
import { allOrEveryError, flotilla, RemoteMachines, stateDir } from './remote-machines.js';
import type { RemoteShell } from './ssh.js';
import { unfinishedJoins, verifyCluster } from './verify-cluster.js';
import { forWorkstation } from './workstation-kubeconfig.js';

/**
 * Creates a cluster over SSH. What is already done is kept, so that a second run finishes the rest.
 * @param report receives a line for each step of each machine
 * @param archives what to install, one for each architecture; by default, this installation
 * @param ignored the names of preflight checks whose errors become warnings
 * @param load lets the daemons check the file's settings before any host changes
 * @returns the administrator's kubeconfig
 * @throws ConfigError that names each machine that failed
 */
export async function createCluster(
  file: ClusterFile,
  report: (host: string, line: string) => void,
  archives: readonly Archive[] = [],
  ignored: readonly string[] = [],
  load?: LoadDaemon,
): Promise<string> {
  const [first, ...others] = file.controlPlanes;
  if (first === undefined) throw new ConfigError('a cluster needs a control plane');
  const uploads = file.uploads.map(([local, remote]) => [remote, readUpload(local)] as const);
  const machines = new RemoteMachines([...file.stores, ...file.controlPlanes, ...file.nodes], report);
  try {
    const { states, settings } = await readCheckedFile(machines, file, archives, load);
    await installEverywhere(machines, file, archives, () => checkHosts(machines, file, states, ignored));
    await createStore(machines, file.stores, first, ignored);
    const joined = states.filter(({ progress }) => progress === 'member').map(({ host }) => host);
    const members = [...others, ...file.nodes].filter((host) => joined.includes(host));
    // `init` needs a quorum, so members that are stopped start before it.
    await allOrEveryError(members.map((host) => machines.run(host, `${flotilla} start --no-wait`)));
    for (const [path, text] of uploads) await machines.writePrivate(first, path, text);
    const current = (await machines.saved(first))?.machine?.settings;
    const existing = current?.controlPlaneEndpoint;
    const flags = endpointFlags(file.endpoint, existing);
    const followsChanges = await canChangeSettings(machines, first);
    const rollsOut = followsChanges && states.some(({ host, isSetUp }) => host === first && isSetUp);
    const flagsOf = (host: RemoteHost, ...more: readonly string[]) =>
      [
        `--node-name=${host.name}`,
        `--apiserver-advertise-address=${host.internalAddress}`,
        ...(rollsOut && host === first ? [] : ownSettingFlags(file, host)),
        ...ignored.map((name) => `--ignore-preflight-errors=${name}`),
        ...more,
      ]
        .map(shellQuote)
        .join(' ');
    const domain = localDomain(file, existing);
    const pointDomain = async (host: RemoteHost, controlPlane: RemoteHost) => {
      if (domain !== undefined)
        await machines.run(host, hostsEntryScript(domain, file.endpoint.address ?? controlPlane.internalAddress));
    };
    await pointDomain(first, first);
    // `cat` makes standard input a pipe: /dev/stdin cannot be opened if it is a socket.
    const init = (config: string, ...more: readonly string[]) =>
      machines.run(first, `cat | ${flotilla} init ${flagsOf(first, ...more, ...flags)} --config=/dev/stdin`, config);
    // In a cluster that exists, `init` keeps the settings, and they change afterwards on one machine at a time.
    if (rollsOut) await init(fixedConfig(file, current?.externalStore), ...file.initFlags.filter(isFixedFlag));
    else await init(followsChanges ? initConfigWithFiles(file, settings) : file.initConfig, ...file.initFlags);
    if (!followsChanges && members.length > 0)
      report(
        first.name,
        'Warning: this release applies a changed setting only here and on new machines; upgrade to apply it to all',
      );

    const unfinished = members.length > 0 ? await unfinishedJoins(machines, file, first) : [];
    const settled = [first, ...members.filter((host) => !unfinished.includes(host))];
    if (rollsOut) await applyFileSettings(machines, first, settings, settled);
    const bindPort = flags.filter((flag) => flag.startsWith('--apiserver-bind-port='));
    const join = async (hosts: readonly RemoteHost[], printer: string, ...more: readonly string[]) => {
      const missing = hosts.filter((host) => !members.includes(host) || unfinished.includes(host));
      if (missing.length === 0) return;
      const printed = await machines.run(first, `${flotilla} ${printer}`);
      const config = joinConfiguration(printed);
      // A replaced control plane may have run pods without being listed as a worker.
      const lacksSuccessor = / --schedulable$/m.test(printed) && !missing.some((host) => file.both.includes(host));
      const roleOf = (host: RemoteHost) => (lacksSuccessor && host === missing[0] ? ['--schedulable'] : []);
      await allOrEveryError(
        missing.map(async (host) => {
          await pointDomain(host, first);
          await machines.run(
            host,
            `cat | ${flotilla} join ${flagsOf(host, ...more, ...roleOf(host))} --config=/dev/stdin`,
            config,
          );
          // If the run ended before the update below, `retire` and `replace` would take the first control plane for the endpoint.
          if (others.includes(host)) await pointDomain(host, host);
        }),
      );
    };
    await allOrEveryError([
      join(others, 'certs upload', ...bindPort),
      join(file.nodes, 'token create --ttl 1h --print-join-command'),
    ]);
    // Update the API endpoint's domain in each /etc/hosts. Without a load balancer, a control plane resolves
    // it to itself, and the nodes are spread over the control planes.
    const all = [...file.controlPlanes, ...file.nodes];
    await allOrEveryError(all.map((host, i) => pointDomain(host, file.controlPlanes[i % file.controlPlanes.length] ?? first)));
    await allOrEveryError(members.map((host) => machines.run(host, `${flotilla} start`)));
    // This records that the file has decided on the new machines' settings.
    if (followsChanges && (!rollsOut || settled.length < all.length)) await applyFileSettings(machines, first, settings, all);
    await verifyCluster(machines, file, first);
    const kubeconfig = await machines.read(first, `${stateDir}/kubeconfig`);
    return forWorkstation(kubeconfig, first, domain, file.endpoint.address);
  } finally {
    machines.close();
  }
}

function ownSettingFlags({ both }: ClusterFile, host: RemoteHost): readonly string[] {
  return [
    ...(host.externalAddress === undefined ? [] : [`--node-external-ip=${host.externalAddress}`]),
    ...(both.includes(host) ? ['--schedulable'] : []),
  ];
}

/**
 * Reads the hosts and the file's settings, and changes nothing.
 * @throws ConfigError if the cluster cannot become what the file says
 */
export async function readCheckedFile(
  machines: RemoteMachines,
  file: ClusterFile,
  archives: readonly Archive[],
  load: LoadDaemon | undefined,
): Promise<{ readonly states: readonly HostState[]; readonly settings: SettingsRequest }> {
  const states = await readHostStates(machines, file);
  const settings = await readFileSettings(machines, file, states);
  const isThisRelease = archives.every(({ version }) => version === flotillaVersion);
  for (const warning of await checkFile(file, states, settings, isThisRelease ? load : undefined))
    machines.warn(file.controlPlanes[0]?.name ?? '', warning);
  return { states, settings };
}

/** The releases that the hosts get. Without archives, that is this one. */
export function versionsOf(archives: readonly Archive[]): readonly string[] {
  return archives.length > 0 ? archives.flatMap(({ version }) => version ?? []) : [flotillaVersion];
}

/** Returns the API endpoint's domain if it needs an entry in each machine's /etc/hosts, otherwise undefined. */
export function localDomain(
  { endpoint: { domain, address, externalDns } }: ClusterFile,
  existing: string | undefined,
): string | undefined {
  if (domain === undefined || externalDns || isIPv4(domain) || existing?.startsWith(`${domain}:`) === false) return undefined;
  return address === undefined || isIPv4(address) ? domain : undefined;
}

export function readUpload(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new ConfigError(`spec.etcd.external: ${errorMessage(error)}`);
  }
}

/**
 * Installs Flotilla on every machine. Those that run another version are upgraded one at a time: store hosts,
 * then control planes, then nodes.
 * @param check runs once the new hosts have the program, and before any running machine is upgraded
 */
async function installEverywhere(
  machines: RemoteMachines,
  file: ClusterFile,
  given: readonly Archive[],
  check: () => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-package-'));
  const running: RemoteShell[] = [];
  await withTemporary(folder, async () => {
    const archives = given.length > 0 ? given : [installedArchive()].filter((own) => own !== undefined);
    const versions = versionsOf(archives);
    await allOrEveryError(
      machines.shells.map(async ({ host }) => {
        const saved = await machines.saved(host);
        for (const version of versions) refuseDowngrade(host.name, saved, version);
      }),
    );

    const installer = archives.length > 0 ? archiveInstaller(machines, archives) : await packageInstaller(machines, folder);
    const bringRunc = runcSupplier(folder);
    await allOrEveryError(
      machines.shells.map(async (shell) => {
        const isInstalled = await installer.isInstalled(shell);
        await prepareHost(machines, shell, file);
        if (isInstalled) machines.report(shell.host.name, '[install] flotilla is already installed');
        else if ((await machines.saved(shell.host)) === undefined) await installer.install(shell);
        else running.push(shell);
        if (!file.stores.includes(shell.host) && (await bringRunc(shell)))
          machines.report(shell.host.name, '[install] runc copied');
      }),
    );

    await check();
    for (const shell of machines.shells.filter((candidate) => running.includes(candidate))) await installer.upgrade(shell);
  });
}
