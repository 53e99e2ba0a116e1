import type { Cluster } from './cluster.js';

/** Where and how a process tells about itself. */
interface HealthEndpoint {
  /** Base URL; `/metrics` and the path below hang from it. */
  readonly url: string;
  readonly path: string;
}

/** Processes of a later stage start once those of the earlier ones are healthy. */
export const stages = {
  store: 0,
  api: 1,
  /** What a first pod needs. */
  pods: 2,
  /** Who waits for a leader to fail, and what pods ask for once they run. */
  helpers: 3,
  /** What people look at. */
  views: 4,
} as const;

/** One process of a cluster: everything the supervisor needs to start it. */
export interface ProcessSpec {
  readonly name: string;
  readonly component: string;
  /** The host it runs on. */
  readonly host: string;
  /** The daemon's flags. */
  readonly args: readonly string[];
  /** What it serves, for people: `host:port`. */
  readonly address: string;
  readonly health: HealthEndpoint;
  /** One of `stages`. */
  readonly stage: number;
  /** A kubelet's root directory: its pods are stopped after it when the cluster goes down. */
  readonly podsRootDir?: string;
  /** It asks its supervisor for listeners outside. */
  readonly opensDoors?: boolean;
}

/** Folders of one cluster's state. */
export interface StatePaths {
  readonly pki: string;
  readonly data: string;
  /** The Unix socket of a proxy that reaches the world, for hosts that do not. */
  readonly wayOut?: string;
  /** What stands for `/etc/resolv.conf` on hosts whose network is not this machine's. */
  readonly resolvConf?: string;
  /** The supervisor's Unix socket, where the whole cluster has one supervisor. */
  readonly controlSocket?: string;
  readonly tracing?: Tracing | undefined;
}

/** Where processes send what they trace, and the files that tell those that want one. */
export interface Tracing {
  /** `host:port`, or `unix:///path`. */
  readonly endpoint: string;
  /** For API servers and schedulers. */
  readonly tracingConfig: string;
  readonly kubeletConfig: string;
}

/** Flags that a user adds to every process of a component: `{ apiserver: ['--v=4'] }`. */
export type ExtraArgs = Readonly<Record<string, readonly string[]>>;

/** What the processes of one cluster have in common. */
export interface Plan {
  readonly cluster: Cluster;
  readonly paths: StatePaths;
  /** The API servers' port. Default: 6443. */
  readonly bindPort?: number | undefined;
  readonly statsAddress: string;
  /** Where browsers are served; empty: nowhere. */
  readonly dashboardAddress: string;
  /** `loopback`: all hosts are addresses of one machine. `host-routes`: each host is a machine, and routes join their pods. */
  readonly podNetwork: 'loopback' | 'host-routes';
  /** How kubelets run containers; `auto`, and a socket, are for machines with one kubelet. */
  readonly runtime: 'process' | 'builtin' | 'auto' | `unix://${string}`;
  /** The user's own machine: what an idle cluster costs matters more than noticing a silent partition soon. */
  readonly quiet: boolean;
  /** Who the store member of a machine is; without it, all members begin together and are counted. */
  readonly member?: StoreMember;
}

/** One store member among others that it may not know when it is planned. */
export interface StoreMember {
  readonly name: string;
  /** `name=https://host:2380,…`, as etcd's flag. */
  readonly initialCluster: string;
  /** `existing`: it was added to a running cluster. */
  readonly state: 'new' | 'existing';
  /** Of a store that was restored: it tells it from the one before. */
  readonly token?: string;
}

/** The effective value of one of a process's `--name=value` flags. */
export function flagOf(spec: ProcessSpec | undefined, name: string): string | undefined {
  return spec?.args.findLast((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
}
