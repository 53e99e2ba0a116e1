import { dashboard, dns, doors, gateway, metrics } from './addon-components.js';
import type { Cluster, Host } from './cluster.js';
import { apiserver, controllerManager, kubelet, loadbalancer, proxy, scheduler, store } from './components.js';
import { type OutsidePorts, outsideView } from './external-addresses.js';
import type { ExtraArgs, Plan, ProcessSpec, StatePaths } from './process-spec.js';

/** Schedulers and controller managers beyond two add standbys that nobody needs, and two servers know all names of a small cluster. */
const electedReplicasMax = 2;

/** Where the metrics of all nodes are collected: what is lost with it is there again after half a minute. */
export function metricsHosts({ controlPlanes }: Cluster): readonly Host[] {
  return controlPlanes.slice(0, 1);
}

/** The nodes that let HTTP in by name. */
export function gatewayHosts({ nodes }: Cluster): readonly Host[] {
  return nodes.slice(0, electedReplicasMax);
}

/** The hosts of control planes that also run what there is twice at most. */
export function electedHosts({ controlPlanes }: Cluster): readonly Host[] {
  return controlPlanes.slice(0, electedReplicasMax);
}
/** What the load balancer's host serves beside the API. */
const inside = { stats: 8_404, dashboard: 8_480 } as const;

/** The processes of a cluster whose hosts are loopback addresses of one machine, in starting order. */
export function localProcesses(
  cluster: Cluster,
  paths: StatePaths,
  extraArgs: ExtraArgs,
  ports: { readonly stats: number; readonly dashboard?: number | undefined } = inside,
): ProcessSpec[] {
  const plan: Plan = {
    cluster,
    paths,
    statsAddress: `${cluster.apiHost}:${ports.stats}`,
    dashboardAddress: ports.dashboard === undefined ? '' : `${cluster.apiHost}:${ports.dashboard}`,
    podNetwork: 'loopback',
    runtime: 'process',
    quiet: true,
  };
  return withExtraArgs(planProcesses(plan), extraArgs);
}

/** The processes of a cluster whose hosts are made of namespaces, with the addresses that they have for this machine's programs. */
export function namespaceProcesses(
  cluster: Cluster,
  paths: StatePaths,
  extraArgs: ExtraArgs,
  ports: OutsidePorts,
): ProcessSpec[] {
  const statsAddress = `${cluster.apiHost}:${inside.stats}`;
  const dashboardAddress = ports.dashboard === undefined ? '' : `${cluster.apiHost}:${inside.dashboard}`;
  const plan: Plan = {
    cluster,
    paths,
    statsAddress,
    dashboardAddress,
    podNetwork: 'host-routes',
    runtime: 'builtin',
    quiet: true,
  };
  const planned = planProcesses(plan);
  const always = outsideView(cluster, [doors(plan, []), ...planned], ports).doors;
  return withExtraArgs(outsideView(cluster, [doors(plan, always), ...planned], ports).specs, extraArgs);
}

/**
 * The processes of one host of a cluster that spans several: those of a control plane, of a node, or the load balancer,
 * by where `hostName` stands in the cluster; a host may be several of these.
 * @throws RangeError when the cluster has no such host
 */
export function hostProcesses(
  cluster: Cluster,
  hostName: string,
  paths: StatePaths,
  runtime: Plan['runtime'] = 'process',
): ProcessSpec[] {
  const plan: Plan = {
    cluster,
    paths,
    statsAddress: `${cluster.apiHost}:${inside.stats}`,
    dashboardAddress: `${cluster.apiHost}:${inside.dashboard}`,
    podNetwork: 'host-routes',
    runtime,
    quiet: false,
  };
  const specs = planProcesses(plan).filter(({ host }) => host === hostName);
  if (specs.length === 0) throw new RangeError(`the cluster has no host "${hostName}"`);
  return specs;
}

function planProcesses(plan: Plan): ProcessSpec[] {
  const { controlPlanes, nodes, externalStore } = plan.cluster;
  const elected = electedHosts(plan.cluster);
  return [
    ...(externalStore === undefined ? controlPlanes.map((host, i) => store(plan, host, i)) : []),
    ...controlPlanes.map((host, i) => apiserver(plan, host, i)),
    loadbalancer(plan),
    ...(plan.dashboardAddress === '' ? [] : [dashboard(plan)]),
    ...elected.map((host, i) => controllerManager(plan, host, i)),
    ...elected.map((host, i) => scheduler(plan, host, i)),
    ...(plan.cluster.dnsAddress === undefined ? [] : planAddons(plan)),
    ...nodes.map((host, i) => kubelet(plan, host, i)),
    ...nodes.map((host, i) => proxy(plan, host, i)),
  ];
}

/** The cluster's own services, where hosts have networks of their own. */
function planAddons(plan: Plan): ProcessSpec[] {
  return [
    ...electedHosts(plan.cluster).map((host, i) => dns(plan, host, i)),
    ...metricsHosts(plan.cluster).map((host) => metrics(plan, host)),
    ...gatewayHosts(plan.cluster).map((host, i) => gateway(plan, host, i)),
  ];
}

function withExtraArgs(specs: readonly ProcessSpec[], extraArgs: ExtraArgs): ProcessSpec[] {
  return specs.map((spec) => ({ ...spec, args: [...spec.args, ...(extraArgs[spec.component] ?? [])] }));
}
