import { isIP } from 'node:net';
import { join } from 'node:path';
import { type NetworkSettings, vxlan } from '@flotilla/system';
import { dns, gateway, metrics, withPlacement } from './addon-components.ts';
import { type AddonName, hasAddon } from './addon-names.ts';
import { serviceAddress } from './addresses.ts';
import { withCheckpoints } from './checkpoints.ts';
import type { Cluster, ExternalStore, Host } from './cluster.ts';
import {
  apiserver,
  apiserverPort,
  cloudControllerManager,
  controllerManager,
  kubelet,
  loadbalancer,
  proxy,
  scheduler,
  store,
  storePeerUrl,
} from './components.ts';
import { keyFileNames } from './credential-names.ts';
import { isReplacedEncryptionArg } from './encryption-args.ts';
import { nodeBalancer, nodeBalancerUrl } from './node-balancer.ts';
import { nodeLoadBalancerArgs } from './node-load-balancer.ts';
import { withOwnerArgs } from './owner-args.ts';
import type { ExtraArgs, Plan, ProcessSpec, StatePaths, StoreMember } from './process-spec.ts';
import { type Assignment, type CopiedFile, type SettingsProgress, withCopiedFile } from './settings.ts';
import { type WireguardSettings, wireguardArgs } from './wireguard.ts';

/** Cluster-wide settings. `init` sets them, and joining machines read them from the cluster. */
export interface ClusterSettings {
  /** The API's `host:port`: a load balancer, a virtual IP, or the first control plane. */
  readonly controlPlaneEndpoint: string;
  /** Increases with each change of the endpoint; machines adopt the highest. Absent until the first change. */
  readonly endpointRevision?: number;
  readonly podSubnet: string;
  readonly serviceSubnet: string;
  /** Additional names and addresses in the API servers' certificates. */
  readonly certSANs: readonly string[];
  /** Flags that every process of a component gets. */
  readonly extraArgs: ExtraArgs;
  /** The virtual IP of the API, held by one healthy control plane at a time. */
  readonly virtualIp?: string;
  /** The KubeletConfiguration of every kubelet, as JSON. */
  readonly kubeletConfiguration?: string;
  /** The KubeProxyConfiguration of every proxy, as JSON. */
  readonly proxyConfiguration?: string;
  readonly clusterName?: string;
  /** The cluster's DNS domain; undefined for the default, `cluster.local`. */
  readonly dnsDomain?: string;
  /** kubeadm's `etcd.external`. */
  readonly externalStore?: ExternalStore;
  /** The addresses of the dedicated store machines, which `flotilla init-store` sets up. */
  readonly storeHosts?: readonly string[];
  /** Addresses, ranges and CIDRs for LoadBalancer Services. */
  readonly loadBalancerAddresses?: readonly string[];
  /**
   * Whether LoadBalancer Services use the nodes' addresses. `flotilla init` sets it for a new cluster;
   * `hasNodeLoadBalancer` gives the effective value.
   */
  readonly nodeLoadBalancer?: boolean;
  /** Absent until WireGuard is turned on or declined. */
  readonly wireguard?: WireguardSettings;
  /** Absent in a cluster of an earlier release, until `flotilla change network`. */
  readonly network?: NetworkSettings;
  /** Set by `init --disable`. */
  readonly disabledAddons?: readonly AddonName[];
  /** The public addresses that may read the metrics that need no credentials. */
  readonly metricsClientCidrs?: readonly string[];
}

/**
 * The configuration of one machine. It names only itself and the API endpoint; the other machines
 * are discovered through the cluster.
 */
export interface Machine {
  /** Distinguishes it from other machines that have had its name; see `machineIdAnnotation`. */
  readonly id?: string | undefined;
  readonly host: Host;
  /** The address of this machine for outside clients, possibly behind NAT. */
  readonly externalIp?: string | undefined;
  readonly controlPlane: boolean;
  /** The API server's port. Default: 6443. */
  readonly bindPort?: number | undefined;
  readonly settings: ClusterSettings;
  readonly runtime: Plan['runtime'];
  /** The taints that the Node gets when it first registers, each as `key=value:Effect`. */
  readonly taints: readonly string[];
  /** Flags of this machine's kubelet alone. */
  readonly kubeletArgs: readonly string[];
  /** The files that flags name, by the keys of their settings. */
  readonly files?: Readonly<Record<string, CopiedFile>>;
  readonly settingsProgress?: SettingsProgress | undefined;
  /** Set until `init` or `join` has seen the daemons work. `undo` takes back the flags and fields that it gave them. */
  readonly setup?: { readonly isFirst: boolean; readonly setsTaints: boolean; readonly undo: readonly Assignment[] } | undefined;
  /** On a control plane that joined: its store member's name and initial cluster. */
  readonly member?: StoreMember;
  readonly move?: PendingAddressChange | undefined;
  /** Set once `flotilla retire` has taken the machine out of its cluster, or it has found a successor. */
  readonly isRetired?: boolean;
  /** The machine that has taken over its name. */
  readonly successor?: Host;
  /** On a retired machine: the node that had each of its former volumes when it stopped. */
  readonly movedVolumes?: Readonly<Record<string, string | undefined>> | undefined;
}

/** A change of addresses that the store has not recorded yet. */
export interface PendingAddressChange {
  /** The new addresses of other members, without which there is no quorum. */
  readonly peers: readonly Host[];
}

const statsPort = 8404;
/** The interval between store snapshots. Two days of snapshots are kept. */
const snapshotEvery = '7h';
const storeReserveBytes = 128 * 2 ** 20;
/** The memory that pods leave to Flotilla's processes and the system: about twice what those use in a small cluster. */
const reservedMemory = { controlPlane: '640Mi', node: '320Mi' } as const;
/** The conventional offset of the DNS Service's address in the Service CIDR. */
const dnsOffset = 10;
/** Keeps workloads off control planes until it is removed. */
export const controlPlaneTaint = 'node-role.kubernetes.io/control-plane:NoSchedule';

export const staticPodPath = '/etc/kubernetes/manifests';

/** Splits `host[:port]`. */
export function splitEndpoint(endpoint: string, defaultPort = apiserverPort): { readonly host: string; readonly port: number } {
  const [host = '', port = String(defaultPort)] = endpoint.split(':');
  return { host, port: Number(port) };
}

export function dnsAddressOf({ serviceSubnet }: Pick<ClusterSettings, 'serviceSubnet'>): string {
  return serviceAddress(serviceSubnet, dnsOffset);
}

/**
 * The cluster as one machine sees it. Only the admin kubeconfig uses the control plane endpoint: a control
 * plane's components use the local API server, so that they keep working when that endpoint is unreachable.
 */
export function clusterOf({ id, host, externalIp, controlPlane, settings, bindPort = apiserverPort }: Machine): Cluster {
  const endpoint = splitEndpoint(settings.controlPlaneEndpoint);
  const { externalStore, storeHosts, clusterName, dnsDomain, virtualIp } = settings;
  const isEndpointName = isIP(endpoint.host) === 0;
  const ingressAddress = isEndpointName ? (virtualIp ?? endpoint.host.toLowerCase()) : endpoint.host;

  return {
    ...(externalStore !== undefined && { externalStore }),
    ...(storeHosts !== undefined && { storeAddresses: storeHosts }),
    ...(clusterName !== undefined && { clusterName }),
    ...(dnsDomain !== undefined && { dnsDomain }),
    ...(settings.network !== undefined && { dnsPort: settings.network.dnsPort }),
    ...(settings.loadBalancerAddresses !== undefined && { hasCloudController: true }),
    ...(settings.disabledAddons !== undefined && { disabledAddons: settings.disabledAddons }),
    ...(hasNodeLoadBalancer(settings) && { hasNodeLoadBalancer: true }),
    ...(id !== undefined && { machineId: id }),
    name: 'flotilla',
    controlPlanes: controlPlane ? [host] : [],
    nodes: [host],
    apiHost: controlPlane ? host.address : endpoint.host,
    apiPort: controlPlane ? bindPort : endpoint.port,
    adminUrl: `https://${endpoint.host}:${endpoint.port}`,
    apiHosts: [...new Set([endpoint.host, virtualIp, ...settings.certSANs, externalIp].filter((name) => name !== undefined))],
    clusterCidr: settings.podSubnet,
    serviceCidr: settings.serviceSubnet,
    dnsAddress: dnsAddressOf(settings),
    loadBalancerAddresses: [],
    ingressAddresses: [ingressAddress],
  };
}

/** The processes of one machine, in starting order. */
export function machineProcesses(machine: Machine, paths: StatePaths): ProcessSpec[] {
  const { host, settings } = machine;
  const member = machine.member ?? { name: host.name, initialCluster: memberEntry(host), state: 'new' };
  const plan: Plan = {
    cluster: clusterOf(machine),
    paths,
    statsAddress: '',
    dashboardAddress: '',
    podNetwork: 'host-routes',
    runtime: machine.runtime,
    quiet: false,
    bindPort: machine.bindPort,
    member,
  };

  const own = machineArgs(machine, plan);
  const superseded = supersededFlags(settings);
  const isKept = (arg: string) =>
    !superseded.some((prefix) => arg.startsWith(prefix)) && !isReplacedEncryptionArg(arg, settings.extraArgs);
  const configurations = new Map([
    ['kubelet', settings.kubeletConfiguration],
    ['proxy', settings.proxyConfiguration],
  ]);

  return componentsOf(machine, plan).map((part) => {
    const spec = withCheckpoints(part(plan, host), paths);
    const { component } = spec;
    const args = withOwnerArgs([...spec.args.filter(isKept), ...(own[component] ?? [])], settings.extraArgs[component] ?? []);
    const configuration = configurations.get(component);
    return {
      ...spec,
      args: args.map((arg) => withCopiedFile(arg, component, machine.files ?? {}, paths)),
      ...(configuration !== undefined && { configuration }),
    };
  });
}

type Component = (plan: Plan, host: Host) => ProcessSpec;

/** The components that run on a machine, in starting order. */
function componentsOf(machine: Machine, plan: Plan): readonly Component[] {
  const { host, settings } = machine;
  const { virtualIp, loadBalancerAddresses: pool } = settings;
  const cloud = pool === undefined ? [] : [() => cloudControllerManager(plan, host, pool)];
  const balancer = virtualIp === undefined ? [] : [() => balancerOf(plan, host, virtualIp)];
  const controlPlane = [apiserver, ...balancer, controllerManager, ...cloud, scheduler];

  const addons: Component[] = [];
  if (hasAddon(plan.cluster, 'dns')) addons.push(machine.controlPlane ? dns : () => withPlacement(dns(plan, host)));
  if (hasAddon(plan.cluster, 'metrics') && machine.controlPlane) addons.push(metrics);
  if (hasAddon(plan.cluster, 'gateway')) addons.push(() => withPlacement(gateway(plan, host)));

  return [
    ...(hasStoreMember(machine) ? [store] : []),
    ...(machine.controlPlane ? controlPlane : []),
    ...(hasNodeBalancer(machine) ? [nodeBalancer] : []),
    ...addons,
    kubelet,
    proxy,
  ];
}

/** The flags that components get on a machine, in addition to those of every kind of cluster. */
function machineArgs(machine: Machine, { cluster, paths }: Plan): ExtraArgs {
  const { host, settings } = machine;
  const { virtualIp, loadBalancerAddresses: pool } = settings;
  const viaBalancer = hasNodeBalancer(machine) ? [`--master=${nodeBalancerUrl}`] : [];
  const metricsClients = (settings.metricsClientCidrs ?? []).map((cidr) => `--metrics-client-cidrs=${cidr}`);

  return {
    store: [...storeDiskArgs(paths), ...movedPeerArgs(machine.move), ...metricsClients],
    loadbalancer: metricsClients,
    // With a virtual IP, the load balancer binds the same port, so the API server cannot bind
    // 0.0.0.0.
    apiserver: [
      ...(virtualIp === undefined ? ['--bind-address=0.0.0.0'] : fastHealthChecks.apiserver),
      '--anonymous-auth=true',
      '--enable-bootstrap-token-auth=true',
    ],
    'controller-manager': [
      '--controllers=*,bootstrapsigner,tokencleaner',
      ...nodeLoadBalancerArgs(cluster),
      ...(pool === undefined ? [] : [`--reserved-serving-hosts=${pool.join(',')}`]),
    ],
    dns: [...viaBalancer, ...metricsClients],
    gateway: [...viaBalancer, ...metricsClients],
    proxy: [
      ...viaBalancer,
      ...metricsClients,
      ...wireguardArgs(
        settings.wireguard,
        host.name,
        [settings.controlPlaneEndpoint, ...(settings.externalStore?.endpoints ?? [])],
        paths,
      ),
      ...(settings.proxyConfiguration === undefined ? [] : [`--config=${proxyConfigFile(paths)}`]),
    ],
    kubelet: [...viaBalancer, ...machineKubeletArgs(machine, paths)],
  };
}

function machineKubeletArgs(machine: Machine, paths: StatePaths): readonly string[] {
  const { settings, taints, kubeletArgs } = machine;
  const setsStaticPodPath = sets(settings.kubeletConfiguration, 'staticPodPath', { evenEmpty: true });

  const args: string[] = [];
  if (settings.kubeletConfiguration !== undefined) args.push(`--config=${kubeletConfigFile(paths)}`);
  if (!setsStaticPodPath) args.push(`--pod-manifest-path=${staticPodPath}`);
  args.push(`--default-reserved-memory=${reservedMemory[machine.controlPlane ? 'controlPlane' : 'node']}`);
  if (taints.length > 0) args.push(`--register-with-taints=${taints.join(',')}`);
  if (machine.externalIp !== undefined) args.push(`--node-external-ip=${machine.externalIp}`);
  if (settings.network !== undefined) {
    const overheadBytes = settings.network.podRouting === 'vxlan' ? vxlan.overheadBytes : 0;
    args.push(`--pod-mtu-overhead=${overheadBytes}`);
  }
  return [...args, ...kubeletArgs];
}

/** The prefixes of default flags to omit, because they would override a field of the kubelet's or proxy's configuration file. */
function supersededFlags(settings: ClusterSettings): readonly string[] {
  const prefixes: string[] = [];
  if (sets(settings.kubeletConfiguration, 'clusterDNS')) prefixes.push('--cluster-dns=');
  if (sets(settings.proxyConfiguration, 'mode')) prefixes.push('--proxy-mode=');
  if (sets(settings.proxyConfiguration, 'nodePortAddresses')) prefixes.push('--nodeport-addresses=');
  return prefixes;
}

/**
 * Whether a component's configuration sets a string or list field.
 * @param evenEmpty counts an empty value, which otherwise means the default
 */
function sets(configuration: string | undefined, field: string, { evenEmpty = false } = {}): boolean {
  const value: unknown = JSON.parse(configuration ?? '{}')[field];
  return (typeof value === 'string' || Array.isArray(value)) && (evenEmpty || value.length > 0);
}

export function storeDiskArgs({ data }: Pick<StatePaths, 'data'>): readonly string[] {
  return [
    `--disk-reserve-bytes=${storeReserveBytes}`,
    `--snapshot-schedule-interval=${snapshotEvery}`,
    `--snapshot-schedule-dir=${join(data, 'snapshots')}`,
  ];
}

export function movedPeerArgs(move: PendingAddressChange | undefined): readonly string[] {
  return move?.peers.length ? [`--moved-peers=${move.peers.map(memberEntry).join(',')}`] : [];
}

/** Whether this machine runs a store member, which is true for a control plane in a stacked etcd topology. */
export function hasStoreMember({ controlPlane, settings }: Machine): boolean {
  return controlPlane && settings.externalStore === undefined && settings.storeHosts === undefined;
}

export function proxyConfigFile({ data }: Pick<StatePaths, 'data'>): string {
  return join(data, 'proxy-config.json');
}

export function kubeletConfigFile({ data }: Pick<StatePaths, 'data'>): string {
  return join(data, 'kubelet-config.json');
}

/**
 * Without a virtual IP, a node reaches the API through a balancer of its own, so that it depends on no single control plane.
 * It also has one after a change of the endpoint, because the balancer switches without a restart of its clients.
 */
export function hasNodeBalancer({ controlPlane, settings }: Machine): boolean {
  return !controlPlane && (settings.virtualIp === undefined || settings.endpointRevision !== undefined);
}

/**
 * Fast health checks: all clients are blocked while an unhealthy API server holds the virtual IP.
 */
const fastHealthChecks = {
  balancer: ['--health-check-interval=1s', '--health-check-fall=2'],
  apiserver: ['--etcd-healthcheck-timeout=1s', '--etcd-readycheck-timeout=1s'],
};

/**
 * The load balancer on the virtual IP, in front of the local API server. If that is unhealthy, the
 * IP fails over.
 */
function balancerOf(plan: Plan, host: Host, virtualIp: string): ProcessSpec {
  const cluster = {
    ...plan.cluster,
    apiHost: virtualIp,
    apiPort: splitEndpoint(plan.cluster.adminUrl?.slice('https://'.length) ?? '').port,
  };
  const spec = loadbalancer({ ...plan, cluster, statsAddress: `${host.address}:${statsPort}` });
  const key = `--virtual-ip-key-file=${join(plan.paths.pki, keyFileNames.virtualIp)}`;
  return { ...spec, host: host.name, args: [...spec.args, ...fastHealthChecks.balancer, key, `--virtual-ip=${virtualIp}`] };
}

/** A host's entry in `--initial-cluster`. */
function memberEntry({ name, address }: Host): string {
  return `${name}=${storePeerUrl(address)}`;
}

/**
 * Whether LoadBalancer Services use the nodes' addresses: `nodeLoadBalancer` must be true, with no address
 * pool or external cloud provider configured.
 */
export function hasNodeLoadBalancer({ nodeLoadBalancer, loadBalancerAddresses, extraArgs }: ClusterSettings): boolean {
  const isOtherProvider = (arg: string) => arg === '--cloud-provider=external' || arg.startsWith('--load-balancer-addresses=');
  return (
    nodeLoadBalancer === true && loadBalancerAddresses === undefined && !extraArgs['controller-manager']?.some(isOtherProvider)
  );
}
