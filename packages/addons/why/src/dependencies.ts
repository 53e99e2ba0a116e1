/**
 * Carries the faults of what applications share, which is the nodes and the add-ons, to each object that depends on them.
 * It learns of a fault only through the caller's `View`, so a user who may not read a node is told nothing about it.
 */

import {
  failingProcesses,
  gatewayControllerName,
  type Ingress,
  ingressClassOf,
  isConsolePod,
  isReady,
  type Node,
  type Persisted,
  type Pod,
  podIsTerminal,
  type ResourceType,
  type Service,
  resourceTypes as types,
} from '@flotilla/api';
import { isGatewayService } from '@flotilla/client';
import { attributeTo, type Finding, group, refKey, refOf } from './finding.ts';
import { type Addon, addonOf, addonOutage, dnsAddon, gatewayAddon, metricsAddon } from './infrastructure/addons.ts';
import { diskFull } from './infrastructure/disk.ts';
import { dnsProblems } from './infrastructure/dns.ts';
import { type Endpoint, endpointsOf, nodeOfEndpoint } from './infrastructure/endpoints.ts';
import { trafficFaults } from './infrastructure/node.ts';
import type { Backend } from './kinds/backend.ts';
import { type GatewayObject, gatewayClasses, gateways } from './kinds/gateway-types.ts';
import { ingressBackends } from './kinds/ingress.ts';
import { routeBackends, routeGateways, routeTypes } from './kinds/route.ts';
import { backendProblems, podsOf } from './kinds/service.ts';
import { conditionOf, type View } from './view.ts';
import { ownedBy } from './workloads.ts';

/** The faults of a node that lose the traffic of its pods and of its gateway. */
const trafficReasons: readonly string[] = [
  'PodNetworkDown',
  'PodNetworkMtu',
  'PodNetworkIPv6Down',
  'ForwardingBlocked',
  'RoutingRuleConflict',
  'WireGuardDown',
  'NetworkUnavailable',
];
/** Those that harm only its pods. A pod's own analysis finds that its node is down. */
const podReasons: readonly string[] = ['ServicesUnreachable', 'UpstreamDnsDown'];
const downReasons: readonly string[] = ['NodeUnreachable', 'NodeNotReady'];

/** The kinds that depend on something, from the visitor to the pod. */
export const dependentTypes = [
  ...[types.ingresses, ...routeTypes, gateways, types.services, types.horizontalPodAutoscalers],
  ...[types.deployments, types.statefulSets, types.daemonSets, types.cronJobs],
  ...[types.replicaSets, types.replicationControllers, types.jobs, types.pods],
] as readonly ResourceType[]; // The cast is safe, because callers read only the objects' metadata.

/**
 * Adds the shared faults that harm these objects to the findings of their own analysers, and puts them first. The outage of an
 * add-on is replaced by its causes, if those are known.
 */
export function withSharedFaults(view: View, objects: readonly Persisted[], own: readonly Finding[]): readonly Finding[] {
  const graph = new Dependencies(view);
  const shared = group(objects.flatMap((object) => graph.faultsOf(object)));
  const evidence = new Map(shared.map((found) => [found.id, found.evidence]));
  const remaining = own.filter((found) => !graph.explained.has(found.id) && !isBlockedProbe(found, shared));
  return group([...shared, ...remaining]).map((found) => ({
    ...found,
    evidence: evidence.get(found.id) ?? found.evidence,
  }));
}

/** A firewall that keeps pods from their node also drops their responses to its kubelet, which is no fault of the application. */
function isBlockedProbe({ reason, cause, affected }: Finding, shared: readonly Finding[]): boolean {
  if ((reason !== 'ProbeFails' && reason !== 'ProbeKills') || !/timeout|deadline exceeded/i.test(cause)) return false;
  const blocked = shared.find((fault) => fault.reason === 'ServicesUnreachable')?.affected.map(refKey) ?? [];
  return affected.every((ref) => ref.kind !== 'Pod' || blocked.includes(refKey(ref)));
}

class Dependencies {
  /** The IDs of the outages that other findings explain. */
  readonly explained = new Set<string>();
  readonly #view: View;
  readonly #faults = new Map<string, readonly Finding[]>();

  constructor(view: View) {
    this.#view = view;
  }

  faultsOf(object: Persisted): readonly Finding[] {
    return this.#once(refKey(refOf(object)), () => {
      // The casts are safe, because the kind is checked.
      const addon = object.kind === 'Service' ? addonOf(object as Persisted<Service>) : undefined;
      if (addon !== undefined) return this.#ofAddonService(object as Persisted<Service>, addon);
      return attributeTo(object, this.#ofDependencies(object));
    });
  }

  /** What each kind depends on. The casts are safe, because the kind is checked. */
  #ofDependencies(object: Persisted): readonly Finding[] {
    const view = this.#view;
    const of = (objects: readonly Persisted[] = []) => objects.flatMap((one) => this.faultsOf(one));
    const ofBackends = (backends: readonly Backend[]) =>
      of(backends.flatMap(({ namespace, name }) => view.get(types.services, namespace, name) ?? []));

    switch (object.kind) {
      case 'Ingress': {
        const ingress = object as Persisted<Ingress>;
        const classOf = () => view.get(types.ingressClasses, undefined, ingressClassOf(ingress));
        return [...this.#ofGateway(classOf, ({ spec }) => spec?.controller), ...ofBackends(ingressBackends(ingress))];
      }
      case 'Gateway': {
        const className = (object as Persisted<GatewayObject>).spec?.gatewayClassName ?? '';
        return this.#ofGateway(
          () => view.get(gatewayClasses, undefined, className),
          ({ spec }) => spec?.controllerName,
        );
      }
      case 'Service': {
        const service = object as Persisted<Service>;
        if (!isGatewayService(service)) return of(podsOf(view, service));
        const faults = this.#ofAddon(gatewayAddon);
        if (faults.length > 0) this.explained.add(addonOutage(service, gatewayAddon).id);
        return faults;
      }
      case 'HorizontalPodAutoscaler':
        return this.#ofAddon(metricsAddon);
      case 'Deployment':
        return of(ownedBy(view, types.replicaSets, object));
      case 'CronJob':
        return of(ownedBy(view, types.jobs, object));
      case 'ReplicaSet':
      case 'ReplicationController':
      case 'StatefulSet':
      case 'DaemonSet':
      case 'Job':
        return of(ownedBy(view, types.pods, object));
      case 'Pod':
        return this.#ofPod(object as Persisted<Pod>);
      default:
        if (!routeTypes.some(({ kind }) => kind === object.kind)) return [];
        return [...of(routeGateways(view, object)), ...ofBackends(routeBackends(object))];
    }
  }

  #ofPod(pod: Persisted<Pod>): readonly Finding[] {
    const { nodeName, dnsPolicy = 'ClusterFirst', hostNetwork = false } = pod.spec;
    if (!nodeName || podIsTerminal(pod) || isConsolePod(pod) || pod.metadata.deletionTimestamp !== undefined) return [];

    const node = this.#view.get(types.nodes, undefined, nodeName);
    const usesDns = dnsPolicy === 'ClusterFirstWithHostNet' || (dnsPolicy === 'ClusterFirst' && !hostNetwork);
    const ofDns = usesDns ? this.#ofDns() : [];
    if (!node) return ofDns;

    // A disk is read from its kubelet, which is too costly for reports that are polled while all is well.
    const isSuspect = !isReady(pod) || conditionOf(node, 'DiskPressure', 'True') !== undefined;
    const ofDisk = isSuspect ? this.#once(`disk ${nodeName}`, () => diskFull(this.#view, node)) : [];
    return [...ofDns, ...this.#ofNode(node, [...trafficReasons, ...podReasons], 'proxy'), ...ofDisk];
  }

  /** @param classOf the object's class. One that the user may not read is assumed to be the built-in one, but a missing one is not. */
  #ofGateway<T>(classOf: () => T | null | undefined, controllerOf: (found: T) => string | undefined): readonly Finding[] {
    const faults = this.#ofAddon(gatewayAddon);
    if (faults.length === 0) return [];
    const found = classOf();
    return found === undefined || (found !== null && controllerOf(found) === gatewayControllerName) ? faults : [];
  }

  /** Cluster DNS may also be served by the user's pods. Nothing depends on one that was never installed. */
  #ofDns(): readonly Finding[] {
    return this.#once('dns', () => {
      const builtIn = this.#ofAddon(dnsAddon);
      if (builtIn.length > 0) return builtIn;
      return dnsProblems(this.#view).filter(({ reason }) => reason === 'NoEndpoints');
    });
  }

  #ofAddon({ namespace, service: name }: Addon): readonly Finding[] {
    const service = this.#view.get(types.services, namespace, name);
    return service && addonOf(service) ? this.faultsOf(service) : [];
  }

  /** A process that is not ready gets no traffic, so its faults do no harm while another one is. */
  #ofAddonService(service: Persisted<Service>, addon: Addon): readonly Finding[] {
    const endpoints = endpointsOf(this.#view, addon.namespace, addon.service) ?? [];
    const ofHost = (endpoint: Endpoint, reasons: readonly string[], ...processes: string[]) => {
      const node = nodeOfEndpoint(this.#view, endpoint);
      return node ? this.#ofNode(node, reasons, addon.component, ...processes) : [];
    };

    const [outage] = backendProblems(this.#view, service, []);
    if (outage === undefined) {
      const serving = endpoints.filter(({ conditions }) => conditions?.ready !== false);
      const faults = serving.flatMap((one) => (addon === gatewayAddon ? ofHost(one, trafficReasons, 'proxy') : ofHost(one, [])));
      return attributeTo(service, faults);
    }

    const causes = endpoints.map((endpoint) => ofHost(endpoint, downReasons));
    const isExplained = causes.length > 0 && causes.every((found) => found.length > 0);
    if (isExplained) this.explained.add(outage.id);
    const explanations = attributeTo(service, causes.flat()).map((found) => ({
      ...found,
      evidence: [`${addon.outage}. ${addon.effect}`, ...found.evidence],
    }));
    return isExplained ? explanations : [outage, ...explanations];
  }

  /** The node's faults with one of these reasons, and those of its network or of one of these processes. */
  #ofNode(node: Persisted<Node>, reasons: readonly string[], ...components: readonly string[]): readonly Finding[] {
    const key = refKey(refOf(node));
    // A node's analysis also has the broken links to a peer that is at fault.
    const faults = this.#once(`own ${key}`, () =>
      trafficFaults(this.#view, node).filter(({ affected }) => affected.some((ref) => refKey(ref) === key)),
    );
    const hasFailed = failingProcesses(node).some(
      ({ component, clause }) => components.includes(component) || clause.startsWith('the network '),
    );
    return faults.filter(({ reason }) => (reason === 'ProcessProblem' ? hasFailed : reasons.includes(reason)));
  }

  /** A key has no faults while it is being computed, because owner references can form a cycle. */
  #once(key: string, compute: () => readonly Finding[]): readonly Finding[] {
    if (!this.#faults.has(key)) this.#faults.set(key, []).set(key, compute());
    return this.#faults.get(key) ?? [];
  }
}
