import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkPreparedRestore, hasPreparedRestore } from '@flotilla/backup';
import {
  certificateNames,
  clusterOf,
  controlPlaneTaint,
  disableFlagDescription,
  hasNodeLoadBalancer,
  type Machine,
  machineProcesses,
  type ProcessSpec,
  parseDisabledAddons,
  type StateDir,
} from '@flotilla/cluster';
import {
  addKubeadmFlags,
  addMachineFlags,
  assignmentsOf,
  type Check,
  canRollOut,
  changeSettings,
  checkPool,
  checkSetupValues,
  checkSharedMentions,
  chooseCidrs,
  chooseMachineId,
  clusterValues,
  defaultNetwork,
  dryRunReport,
  firewallCheck,
  generateToken,
  getsWireguard,
  givenCidrs,
  initialNetwork,
  initialWireguard,
  initSteps,
  isFirstSetup,
  joinCommand,
  joinTarget,
  type KubeadmConfig,
  keepChangedEndpoint,
  keepSettings,
  keptText,
  type MachineFlags,
  type MachineOptions,
  machineChecks,
  machineMentions,
  type NetworkFlags,
  nodeToken,
  parseCertificateKey,
  readConfigFile,
  readKubeadmFlags,
  readMachineOptions,
  readNetworkFlags,
  readSettings,
  readTokens,
  refuseLostWritingKey,
  refuseOtherCluster,
  runChecks,
  runSteps,
  type SettingsFlags,
  standardCidrs,
  storeChecks,
  textAt,
  tokenTtlMs,
  valueAt,
  withDocument,
  withEarlierCredentials,
  withoutDefaults,
} from '@flotilla/machine';
import { booleanFlag, ConfigError, exitOnSignals, interruptible, listFlag, systemClock } from '@flotilla/process';
import { printWarnings, SupervisedDir, withAddOnRuntime } from '@flotilla/supervisor';
import { loadDaemon } from '../../daemons.ts';
import { defineCommand } from '../command.ts';
import { type NewControlPlane, nextStepsText } from './next-steps.ts';

type Flags = MachineFlags &
  NetworkFlags &
  SettingsFlags & {
    readonly disable?: readonly string[];
    readonly wireguard?: boolean;
    readonly token?: string;
    readonly tokenTtl?: string;
    readonly certificateKey?: string;
    readonly uploadCerts: boolean;
    readonly skipTokenPrint: boolean;
    readonly skipCertificateKeyPrint: boolean;
  };

const nothing: KubeadmConfig = { cluster: {}, init: {}, join: {} };
const withheld = '<value withheld>';
const print = (line: string) => console.log(line);

export const init = defineCommand<Flags>({
  name: 'init',
  description: 'Make this machine the first control plane of a new cluster; run it again to resume after an interruption',
  options(command) {
    addMachineFlags(command);
    command
      .option(
        '--control-plane-endpoint <host:port>',
        'the API endpoint: a load balancer, a virtual IP or a DNS name (default: this machine)',
      )
      .option(
        '--virtual-ip <address>',
        'a free address in this subnet that fails over between the control planes; also the default endpoint',
      )
      .option('--pod-network-cidr <range>', 'pod CIDR; for dual-stack, IPV4,IPV6 (default: 10.244.0.0/16 if it is free)')
      .option('--service-cidr <range>', 'Service CIDR; for dual-stack, IPV4,IPV6 (default: 10.96.0.0/16 if it is free)')
      .option(
        '--pod-routing <mode>',
        `vxlan tunnels pod traffic; direct routes it within a subnet (default: ${defaultNetwork.podRouting})`,
      )
      .option('--dns-port <port>', `the port of cluster DNS on the nodes (default: ${defaultNetwork.dnsPort})`)
      .option('--service-dns-domain <domain>', 'the domain of Service names (default: cluster.local)')
      .option('--skip-token-print', 'keep the token out of the output', false)
      .option('--skip-certificate-key-print', 'keep the certificate key out of the output', false)
      .option('--token-ttl <duration>', 'token lifetime; 0 never expires (default: 24h)')
      .option('--token <token>', 'the token that machines join with (default: a new one)')
      .option(
        '--certificate-key <key>',
        'key that encrypts the uploaded certificates for additional control planes (default: a new one)',
      )
      .option('--no-upload-certs', 'do not upload the certificates; no other control plane can join until "certs upload"')
      .option('--upload-certs', 'upload the certificates', true);
    listFlag(command, 'apiserver-cert-extra-sans', "additional names and addresses in the API server's certificate");
    listFlag(command, 'store-hosts', 'addresses of the hosts that "init-store" set up; control planes then run no store member');
    listFlag(
      command,
      'load-balancer-addresses',
      "free addresses of the control planes' subnet for LoadBalancer Services: IP, FIRST-LAST or CIDR",
    );
    booleanFlag(
      command,
      'node-load-balancer',
      "without a pool, serve LoadBalancer Services and Ingresses on the nodes' addresses (default: as last time, or true)",
    );
    booleanFlag(
      command,
      'wireguard',
      'encrypt traffic between nodes, and allow nodes behind NAT (default: as last time, or true if the address is public and the kernel has it)',
    );
    listFlag(command, 'disable', disableFlagDescription);
    addKubeadmFlags(command, 'init');
  },
  async run(_, flags) {
    const state = new SupervisedDir(flags.stateDir);
    const config = flags.config === undefined ? nothing : readConfigFile(flags.config);
    const { dryRun, skipped, warnings } = readKubeadmFlags('init', { ...flags }, config.init);
    for (const warning of warnings) console.error(`Warning: ${warning}`);

    const before = state.load()?.machine;
    const options = readMachineOptions(flags, config.init, before?.host.name, before);
    const planned = await withDefaultWireguard(
      firstMachine(await withCidrs(flags, config, state), config, options, before),
      state,
    );
    const own = machineMentions(flags, options);
    const shared = withDocument(sharedMentions(flags, planned, before), config, flags.config);
    const { machine: merged, kept } = keepSettings(planned, before, { ...own, set: [...shared, ...own.set] });
    if (flags.nodeLoadBalancer === true && !hasNodeLoadBalancer(merged.settings))
      throw new ConfigError('--node-load-balancer cannot be combined with --load-balancer-addresses or a cloud provider');
    if (kept.length > 0) print(keptText(kept));
    const machine = await withAddOnRuntime(merged, before, print);

    const { tokens, certificateKey } = await joinCredentials(state, flags, config);
    const uploadsCerts = flags.uploadCerts && !skipped.includes('upload-certs');
    const key = parseCertificateKey(certificateKey);
    const { pki, data } = state;
    const specs = machineProcesses(machine, { pki, data });

    if (!skipped.includes('preflight')) print('[preflight] Running pre-flight checks');
    checkPreparedRestore(state, { cluster: clusterOf(machine), specs });
    refuseOtherCluster(state, machine);
    for (const warning of await checkSetupValues(before, machine, loadDaemon)) console.error(warning);
    const checks = await preflightChecks(state, machine, specs, dryRun);
    if (!skipped.includes('preflight')) await runChecks(checks, options.ignored, print);

    const changesCluster = before !== undefined && !isFirstSetup(before) && shared.length > 0;
    if (changesCluster) {
      checkSharedMentions(before, shared);
      await refuseLostWritingKey(state, shared);
    }

    const request = { origin: 'command', set: shared, unset: [], decidedBy: machine.host.name } as const;
    const rollOut = () => interruptible((signal) => changeSettings(state, request, { print, dryRun, signal, loadDaemon }));
    if (dryRun) {
      if (changesCluster && (await canRollOut(state))) await rollOut();
      print(dryRunReport(state, specs));
      return 0;
    }

    const setUp = (wanted: Machine) =>
      runSteps(state, 'init', initSteps(state, wanted, { tokens, key: uploadsCerts ? key : undefined, print, shared }), {
        print,
      });
    if (!changesCluster) await setUp(machine);
    else if (await canRollOut(state)) {
      await rollOut();
      exitOnSignals();
      await setUp(keepSettings(planned, state.load()?.machine, own).machine);
    } else {
      // The new settings may be what repairs this machine, so it gets them first.
      await setUp(machine);
      await rollOut();
    }

    const uploadedKey = uploadsCerts ? certificateKey : undefined;
    const controlPlane = await describeControlPlane(state, machine, flags, tokens[0]?.token ?? '', uploadedKey);
    await printWarnings(state, print);
    if (!skipped.includes('show-join-command')) print(nextStepsText(controlPlane));
    return 0;
  },
});

/** The tokens and the certificate key: those that the user has given, else those of an earlier run, else new ones. */
async function joinCredentials(state: SupervisedDir, flags: Flags, config: KubeadmConfig) {
  const nowMs = systemClock.wallMs();
  const defaultToken = nodeToken('Created by "flotilla init" for joining machines.', tokenTtlMs);
  const given = {
    tokens: readTokens(flags, config.init, defaultToken, nowMs),
    certificateKey: flags.certificateKey ?? textAt(config.init, 'certificateKey'),
  };
  const { tokens, certificateKey } = await withEarlierCredentials(state, given, nowMs);
  return {
    tokens: tokens.map((entry) => ({ ...entry, token: entry.token ?? generateToken(randomBytes(64)) })),
    certificateKey: certificateKey ?? randomBytes(32).toString('hex'),
  };
}

async function preflightChecks(
  state: SupervisedDir,
  machine: Machine,
  specs: readonly ProcessSpec[],
  dryRun: boolean,
): Promise<readonly Check[]> {
  const isFirst = true;
  const isJoining = false;
  return [
    ...machineChecks(state, machine, specs, dryRun, isFirst),
    await firewallCheck(machine, isJoining),
    ...storeChecks(state, machine, isFirst),
  ];
}

/** Adds the CIDRs that the user has not given: those of the last run, or else free ones. A backup's objects already have addresses. */
async function withCidrs(flags: Flags, config: KubeadmConfig, state: StateDir): Promise<Flags> {
  const given = givenCidrs(flags, config);
  const fixed = state.load()?.machine?.settings ?? (hasPreparedRestore(state) ? standardCidrs : undefined);
  const { podSubnet, serviceSubnet } = fixed === undefined ? await chooseCidrs(given) : { ...fixed, ...given };
  const usual = { ...standardCidrs, ...fixed, ...given };
  if (podSubnet !== usual.podSubnet || serviceSubnet !== usual.serviceSubnet)
    print(`[network] A default CIDR is in use, so pods get ${podSubnet} and Services ${serviceSubnet}`);
  return { ...flags, podNetworkCidr: podSubnet, serviceCidr: serviceSubnet };
}

/** Turns WireGuard on in a new cluster whose owner has not chosen. A restored cluster keeps the network of its backup. */
async function withDefaultWireguard(machine: Machine, state: StateDir): Promise<Machine> {
  const isUndecided = machine.settings.wireguard === undefined && state.load() === undefined && !hasPreparedRestore(state);
  if (!isUndecided || !(await getsWireguard(machine))) return machine;

  print(`[network] ${machine.host.address} is public, so WireGuard will encrypt the traffic to machines that join, on 51820/UDP`);
  const wireguard = initialWireguard(true, undefined, systemClock.wallMs(), machine.bindPort);
  return { ...machine, settings: { ...machine.settings, ...(wireguard && { wireguard }) } };
}

function firstMachine(flags: Flags, config: KubeadmConfig, options: MachineOptions, before: Machine | undefined): Machine {
  const { host, externalIp, bindPort, runtime, taints = [controlPlaneTaint], kubeletArgs } = options;
  const disabledAddons = parseDisabledAddons(flags.disable) ?? before?.settings.disabledAddons ?? [];
  const nodeLoadBalancer = flags.nodeLoadBalancer ?? (before === undefined || before.settings.nodeLoadBalancer === true);
  const wireguardSettings = initialWireguard(flags.wireguard, before, systemClock.wallMs(), bindPort);
  const networkSettings = initialNetwork(readNetworkFlags(flags, bindPort), before, systemClock.wallMs());
  const settings = readSettings(
    { ...flags, ...earlierTopology(flags, config, before), disabledAddons, nodeLoadBalancer, wireguardSettings, networkSettings },
    config,
    host.address,
    bindPort,
  );
  checkPool(settings, host.address);
  const externalStore =
    settings.storeHosts === undefined ? (settings.externalStore ?? before?.settings.externalStore) : undefined;
  return {
    id: chooseMachineId(before, systemClock.wallMs()),
    host,
    externalIp,
    bindPort,
    controlPlane: true,
    ...(before?.member && { member: before.member }),
    settings: keepChangedEndpoint({ ...settings, ...(externalStore && { externalStore }) }, before?.settings),
    runtime,
    taints,
    kubeletArgs,
  };
}

/** The endpoint, DNS domain and store hosts of the last run, unless this one names others. */
function earlierTopology(flags: Flags, { cluster }: KubeadmConfig, before: Machine | undefined): SettingsFlags {
  if (before === undefined) return {};
  const { controlPlaneEndpoint, virtualIp, dnsDomain, storeHosts } = before.settings;
  const namesEndpoint = (flags.controlPlaneEndpoint ?? textAt(cluster, 'controlPlaneEndpoint')) !== undefined;
  const keepsVirtualIp = (flags.virtualIp ?? virtualIp) === virtualIp;
  // An endpoint that is this API server itself has to follow its address and port.
  const isOwnEndpoint = controlPlaneEndpoint === `${before.host.address}:${before.bindPort ?? 6443}`;
  const namesDomain = (flags.serviceDnsDomain ?? textAt(cluster, 'networking.dnsDomain')) !== undefined;
  const namesStore = Boolean(flags.storeHosts?.length || valueAt(cluster, 'etcd.external'));
  return {
    ...(!namesEndpoint && keepsVirtualIp && !isOwnEndpoint && { controlPlaneEndpoint }),
    ...(keepsVirtualIp && virtualIp !== undefined && { virtualIp }),
    ...(!namesDomain && dnsDomain !== undefined && { serviceDnsDomain: dnsDomain }),
    ...(!namesStore && storeHosts !== undefined && { storeHosts }),
  };
}

/** The settings of the whole cluster that the flags and the file mention. Names for the certificate add to the earlier ones. */
function sharedMentions(flags: Flags, { settings }: Machine, before: Machine | undefined) {
  const { certSANs: _, disabledAddons: __, nodeLoadBalancer: ___, ...given } = clusterValues(settings);
  const earlierNames = before?.settings.certSANs ?? [];
  const addedNames = settings.certSANs.filter((name) => !earlierNames.includes(name));
  return [
    ...withoutDefaults(given),
    ...assignmentsOf({
      certSANs: addedNames.length > 0 ? [...earlierNames, ...addedNames] : undefined,
      disabledAddons: parseDisabledAddons(flags.disable),
      nodeLoadBalancer: flags.nodeLoadBalancer,
    }),
  ];
}

/** What the final text needs, without the secrets that the flags withhold. */
async function describeControlPlane(
  { pki, kubeconfig }: StateDir,
  { settings, host, externalIp, taints }: Machine,
  flags: Flags,
  token: string,
  certificateKey: string | undefined,
): Promise<NewControlPlane> {
  const ca = readFileSync(join(pki, `${certificateNames.ca}.crt`), 'utf8');
  const target = await joinTarget(`https://${settings.controlPlaneEndpoint}`);
  const shownToken = flags.skipTokenPrint ? withheld : token;
  const shownKey = flags.skipCertificateKeyPrint ? withheld : certificateKey;
  return {
    kubeconfig,
    endpoint: settings.controlPlaneEndpoint,
    joinEndpoint: target.endpoint,
    address: host.address,
    externalIp,
    runsPods: !taints.includes(controlPlaneTaint),
    sudoUser: process.env['SUDO_USER'],
    joinForNodes: joinCommand(target, shownToken, ca),
    joinForControlPlanes: certificateKey === undefined ? undefined : joinCommand(target, shownToken, ca, shownKey),
  };
}
