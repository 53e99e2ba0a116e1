import type { AddonName } from './addon-names.js';
import { addressAt, parseCidr } from './addresses.js';

/** A host of the cluster, as certificates and flags know it. */
export interface Host {
  readonly name: string;
  readonly address: string;
  /** Where this machine's own programs reach it, if it has a network of its own: a loopback address. */
  readonly outside?: string;
}

/** An etcd that others run, in place of the cluster's own store. */
export interface ExternalStore {
  /** `https://host:port` each. */
  readonly endpoints: readonly string[];
  /** Absolute paths; see the API server's `--etcd-cafile`, `--etcd-certfile`, `--etcd-keyfile`. */
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

/** One of several clusters on a machine. */
export interface Instance {
  readonly name: string;
  readonly slot: number;
}

/** What a cluster is, before anything of it runs: enough to make its certificates and every process's flags. */
export interface Cluster {
  readonly name: string;
  /** Set by `up --name`. The slot, from 1, selects its default ports and loopback ranges. */
  readonly instance?: Instance;
  readonly controlPlanes: readonly Host[];
  readonly nodes: readonly Host[];
  /** Where clients reach the API: the load balancer's host and port. */
  readonly apiHost: string;
  readonly apiPort: number;
  /** What the administrator's kubeconfig names, where that differs from what the cluster's own processes use. */
  readonly adminUrl?: string;
  /** Further names and addresses of the load balancer, for the API servers' certificates. */
  readonly apiHosts: readonly string[];
  readonly clusterCidr: string;
  readonly serviceCidr: string;
  readonly externalStore?: ExternalStore;
  /** Where the store's members run, if not on the control planes. */
  readonly storeAddresses?: readonly string[];
  /** kubeadm's `clusterName`, which kubeconfigs use. */
  readonly clusterName?: string;
  /** Default: `cluster.local`. */
  readonly dnsDomain?: string;
  /** Whether the control planes run a cloud-controller-manager. */
  readonly hasCloudController?: boolean;
  /** The bridge that joins hosts made of namespaces; without one, hosts are addresses of a machine, or machines. */
  readonly bridge?: Host;
  /** Where pods find the cluster DNS. */
  readonly dnsAddress?: string;
  /** Set by `--disable`. */
  readonly disabledAddons?: readonly AddonName[];
  /** Where this machine's own programs reach Services of type LoadBalancer. */
  readonly loadBalancerAddresses?: readonly string[];
  /** `host:port` of the OpenTelemetry collector that hears what the cluster does, as this machine reaches it. */
  readonly tracingEndpoint?: string;
  /** What Ingresses show as their address: the same on every host. Without it, the nodes' own. */
  readonly ingressAddresses?: readonly string[];
}

export interface LocalClusterOptions {
  readonly controlPlanes: number;
  readonly nodes: number;
  readonly apiPort: number;
  /** Loopback ranges; each host takes the first address of its own /24. */
  readonly clusterCidr: string;
  readonly controlPlaneCidr: string;
  readonly serviceCidr: string;
}

/**
 * A cluster on one machine: every host has a loopback address of its own, so that every process listens on its
 * default port. Control plane c is the first address of the c-th /24 of its range, node n likewise.
 * @throws RangeError for a range that is none, or is too small
 */
export function localCluster(options: LocalClusterOptions): Cluster {
  const hosts = (prefix: string, cidr: string, count: number): Host[] =>
    Array.from({ length: count }, (_, i) => ({
      name: `${prefix}-${i + 1}`,
      address: addressAt(parseCidr(cidr), (i + 1) * 256 + 1),
    }));
  return {
    name: 'flotilla',
    controlPlanes: hosts('control-plane', options.controlPlaneCidr, options.controlPlanes),
    nodes: hosts('node', options.clusterCidr, options.nodes),
    apiHost: '127.0.0.1',
    apiPort: options.apiPort,
    apiHosts: ['localhost'],
    clusterCidr: options.clusterCidr,
    serviceCidr: options.serviceCidr,
  };
}

export interface NamespaceClusterOptions {
  readonly controlPlanes: number;
  readonly nodes: number;
  /** Where the load balancer answers on 127.0.0.1. */
  readonly apiPort: number;
  /** Loopback addresses that stand for hosts: the first half for nodes, the second for control planes. */
  readonly outsideCidr: string;
  readonly clusterCidr: string;
  readonly serviceCidr: string;
}

/** All hosts of a cluster made of namespaces are neighbours. Nobody outside sees these addresses. */
const hostsCidr = '172.31.241.0/24';
/** Offsets in it. */
const firstOf = { bridge: 1, loadbalancer: 10, controlPlane: 11, node: 21 } as const;
const apiPortInside = 6443;
/** As everywhere in Kubernetes. */
const dnsOffset = 10;

/**
 * A cluster on one machine whose hosts have networks of their own, as real machines have. Programs of the machine reach host n where `up`
 * has always had it: at the first address of a loopback range of its own.
 * @throws RangeError for a range that is none, or is too small
 */
export function namespaceCluster(options: NamespaceClusterOptions): Cluster {
  const inside = parseCidr(hostsCidr);
  const outside = parseCidr(options.outsideCidr);
  parseCidr(options.clusterCidr); // a mistake is found here, not by a process that cannot start
  const half = outside.size / 2;
  const hosts = (prefix: string, count: number, first: number, outsideBase: number): Host[] =>
    Array.from({ length: count }, (_, i) => ({
      name: `${prefix}-${i + 1}`,
      address: addressAt(inside, first + i),
      outside: addressAt(outside, outsideBase + (i + 1) * 256 + 1),
    }));
  return {
    name: 'flotilla',
    controlPlanes: hosts('control-plane', options.controlPlanes, firstOf.controlPlane, half),
    nodes: hosts('node', options.nodes, firstOf.node, 0),
    apiHost: addressAt(inside, firstOf.loadbalancer),
    apiPort: apiPortInside,
    adminUrl: `https://127.0.0.1:${options.apiPort}`,
    apiHosts: ['localhost', loadbalancerHost],
    clusterCidr: options.clusterCidr,
    serviceCidr: options.serviceCidr,
    loadBalancerAddresses: Array.from({ length: loadBalancersMax }, (_, i) => addressAt(outside, 2 * half - 256 + i + 1)),
    bridge: { name: 'hosts', address: addressAt(inside, firstOf.bridge), outside: addressAt(outside, half + 1) },
    dnsAddress: addressAt(parseCidr(options.serviceCidr), dnsOffset),
  };
}

/** So many Services of type LoadBalancer can have one and the same port. */
const loadBalancersMax = 20;

export const defaultDnsDomain = 'cluster.local';

/** The host that the load balancer runs on, where hosts have names. */
export const loadbalancerHost = 'loadbalancer';

/** The URL that kubeconfigs name. */
export function apiUrl(cluster: Cluster): string {
  return `https://${cluster.apiHost}:${cluster.apiPort}`;
}

/** Where this machine's own programs reach the API. */
export function adminUrl(cluster: Cluster): string {
  return cluster.adminUrl ?? apiUrl(cluster);
}

/** Where this machine's own programs reach a host. */
export function outsideAddress({ address, outside }: Host): string {
  return outside ?? address;
}

/** Where this machine's programs reach node ports on any node. 127.0.0.1 belongs to the cluster without a name. */
export function anyNodeAddress({ instance, nodes: [first] }: Cluster): string {
  return instance === undefined || first === undefined ? '127.0.0.1' : outsideAddress(first).replace(/\.1$/, '.2');
}
