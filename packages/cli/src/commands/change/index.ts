import { StateDir } from '@flotilla/cluster';
import {
  changeAddress,
  changeAddresses,
  changeCidrs,
  changeEndpoint,
  changeStoreHosts,
  runOnControlPlane,
  runOperation,
  withRemoteCluster,
} from '@flotilla/machine';
import { ConfigError, listFlag } from '@flotilla/process';
import { interruptible } from '../backup/signals.js';
import type { Subcommand, SubcommandGroup } from '../command.js';
import { readMembers } from '../init-store/index.js';
import { addDryRunFlag, addOperationFlags, forwardedFlags, type OperationFlags, runInterruptibly } from '../operation-flags.js';
import { network } from './network.js';
import { settings } from './settings.js';
import { wireguard } from './wireguard.js';

type Flags = OperationFlags & { readonly virtualIp?: string; readonly peers: readonly string[]; readonly wait: boolean };

const print = (line: string) => console.log(line);

const endpoint: Subcommand = {
  name: 'endpoint',
  arguments: '[host:port]',
  description: "On a control plane, change the cluster's API endpoint; on a node that has lost the API, say where it is",
  options: (command) =>
    void addOperationFlags(command).option(
      '--virtual-ip <address>',
      'a free address that fails over between the control planes; also the default endpoint',
    ),
  async run([text], given) {
    const { stateDir, filename, virtualIp, dryRun } = given as unknown as Flags; // The type matches the flags above.
    const args = [
      'change',
      'endpoint',
      ...(text === undefined ? [] : [text]),
      ...forwardedFlags({ 'virtual-ip': virtualIp, 'dry-run': dryRun }),
    ];
    if (filename === undefined)
      await interruptible((signal) => changeEndpoint(new StateDir(stateDir), text, virtualIp, { print, dryRun, signal }));
    else await withRemoteCluster(filename, print, (cluster) => runOnControlPlane(cluster, args));
    return 0;
  },
};

const address: Subcommand = {
  name: 'address',
  arguments: '[address]',
  description: 'Move this machine to a new IP address, with its data',
  options(command) {
    addOperationFlags(command).option('--no-wait', 'do not wait until the machine works');
    listFlag(command, 'peers', 'where the store members are now, as name=address, if half of them or more have moved');
  },
  async run([wanted], given) {
    const { stateDir, filename, peers, wait, dryRun } = given as unknown as Flags; // The type matches the flags above.
    if (filename === undefined) {
      const state = new StateDir(stateDir);
      const request = { wanted, peers: peers.length === 0 ? [] : readMembers(peers, '--peers'), waits: wait };
      await runOperation(state, changeAddress(state, request, print), { print, dryRun });
    } else if (wanted !== undefined || peers.length > 0 || !wait)
      throw new ConfigError('--filename takes every address from the file; omit the address, --peers and --no-wait');
    else await withRemoteCluster(filename, print, (cluster) => changeAddresses(cluster, dryRun));
    return 0;
  },
};

const cidrs: Subcommand = {
  name: 'cidrs',
  description: 'On a control plane, add IPv6 to the pod and Service CIDRs of the cluster',
  options: (command) =>
    void addOperationFlags(command)
      .requiredOption('--pod-network-cidr <ranges>', 'the current pod CIDR, a comma and an IPv6 CIDR')
      .requiredOption('--service-cidr <ranges>', 'the current Service CIDR, a comma and an IPv6 CIDR'),
  async run(_, given) {
    const { stateDir, filename, dryRun } = given as unknown as Flags; // The type matches the flags above.
    const wanted = { podSubnet: String(given['podNetworkCidr']), serviceSubnet: String(given['serviceCidr']) };
    const flags = forwardedFlags({
      'pod-network-cidr': wanted.podSubnet,
      'service-cidr': wanted.serviceSubnet,
      'dry-run': dryRun,
    });
    const state = new StateDir(stateDir);
    if (filename === undefined) await runInterruptibly(state, changeCidrs(state, wanted), { dryRun });
    else await withRemoteCluster(filename, print, (cluster) => runOnControlPlane(cluster, ['change', 'cidrs', ...flags]));
    return 0;
  },
};

const storeHosts: Subcommand = {
  name: 'store-hosts',
  arguments: '<addresses>',
  description: 'Tell this control plane the addresses of the store hosts, separated by commas, after all of them have moved',
  options: (command) => void addDryRunFlag(command),
  async run([addresses = ''], { stateDir, dryRun }) {
    const state = new StateDir(String(stateDir));
    await runOperation(state, changeStoreHosts(state, addresses.split(',')), { print, dryRun: dryRun === true });
    return 0;
  },
};

export const change: SubcommandGroup = {
  name: 'change',
  description: 'Change a cluster of machines: settings, endpoint, address, cidrs, store-hosts, network, wireguard',
  subcommands: [settings, endpoint, address, cidrs, storeHosts, network, wireguard],
};
