import {
  hasAllPorts,
  isComposePod,
  isConsolePod,
  isReady,
  matchesLabelSelector,
  type Persisted,
  type Pod,
  podIsTerminal,
  resourceTypes,
  type Service,
  type ServicePort,
} from '@flotilla/api';
import { isGatewayService, nodeLoadBalancer } from '@flotilla/client';
import { type Analysis, asNormal, attributeTo, type Finding, finding, refKey, refOf } from '../finding.ts';
import { addonOf, addonOutage, dnsAddon, gatewayAddon } from '../infrastructure/addons.ts';
import { readyAddresses } from '../infrastructure/endpoints.ts';
import { controllerGraceSeconds } from '../limits.ts';
import { loopbackPort } from '../pods/loopback.ts';
import { isPortOpen } from '../pods/port-test.ts';
import { closestName, count, flag, kubectl, kubectlOn, labelsText, listText, patchCommand } from '../text.ts';
import { conditionOf, isRecent, lastWarning, secondsSince, type View } from '../view.ts';
import { controllerOf, workloadOf } from '../workloads.ts';
import { heldPorts } from './held-ports.ts';
import { analysePod } from './pod.ts';
import { missingAllPorts } from './proxy-warnings.ts';
import { analyseDeployment, analyseReplicated } from './workload.ts';

export function analyseService(view: View, service: Persisted<Service>): Analysis {
  const { metadata, spec } = service;
  if (spec.type === 'ExternalName')
    return { summary: `Service ${metadata.name} is an alias for ${spec.externalName}.`, findings: [] };
  const ready = hasSelector(service) ? podsOf(view, service)?.filter(isReady).length : manualEndpoints(view, service);
  // Such a Service exists for its name. Its declared ports say nothing about where its pods listen.
  const ports = hasAllPorts(service) ? [] : (spec.ports ?? []);
  const backends = backendProblems(view, service, ports).map((found) =>
    mayBeUnused(view, service, found) ? asNormal(found) : found,
  );
  return {
    summary: `Service ${metadata.name} has ${ready === undefined ? 'an unknown number of endpoints' : count(ready, 'ready endpoint')}.`,
    findings: [
      ...backends,
      ...noAddress(view, service),
      ...missingAllPorts(view, service),
      ...heldPorts(view, service, podsOf(view, service) ?? []),
    ],
  };
}

/** Whether healthy programs leave a Service like this. It is still a problem for an Ingress or a route that leads there. */
function mayBeUnused(view: View, service: Persisted<Service>, { reason }: Finding): boolean {
  const { clusterIP, type = 'ClusterIP', ports = [] } = service.spec;
  const pods = podsOf(view, service) ?? [];
  if (type !== 'ClusterIP') return false;
  // A headless Service lists whatever exists, and an operator creates one for a role that no pod may have, such as a standby.
  if (reason === 'SelectorMismatch' || reason === 'NoEndpoints')
    return pods.length === 0 && (clusterIP === 'None' || controllerOf(service) !== undefined);
  // Manifests list the ports of features that are turned off, such as metrics or Argo CD's single sign-on.
  const isDeclared = (port: ServicePort) =>
    pods.some((pod) => containerPorts(pod, port.protocol).some(({ containerPort }) => containerPort === targetPortOf(port, pod)));
  return ['WrongTargetPort', 'ListensOnLoopback'].includes(reason) && ports.length > 1 && ports.every(isDeclared);
}

function hasSelector({ spec }: Service): boolean {
  return Object.keys(spec.selector ?? {}).length > 0;
}

export function podsOf(view: View, service: Persisted<Service>): readonly Persisted<Pod>[] | undefined {
  if (!hasSelector(service)) return [];
  const selector = { matchLabels: service.spec.selector ?? {} };
  return view
    .list(resourceTypes.pods, service.metadata.namespace)
    ?.filter((pod) => !podIsTerminal(pod) && !isConsolePod(pod) && matchesLabelSelector(selector, pod.metadata.labels));
}

function manualEndpoints(view: View, { metadata }: Persisted<Service>): number | undefined {
  return readyAddresses(view, metadata.namespace ?? '', metadata.name)?.length;
}

/** Why connections to these ports of the Service do not reach a pod. */
export function backendProblems(view: View, service: Persisted<Service>, ports: readonly ServicePort[]): readonly Finding[] {
  if (service.spec.type === 'ExternalName') return [];
  if (!hasSelector(service)) {
    if ((service.spec.ports ?? []).length === 0 || manualEndpoints(view, service) !== 0) return [];
    const addon = isGatewayService(service) ? gatewayAddon : addonOf(service);
    if (addon !== undefined) {
      const outage = addonOutage(service, addon);
      const isStarting = addon !== dnsAddon && isRecent(view, service.metadata.creationTimestamp);
      return [isStarting ? asNormal(outage) : outage];
    }

    const cause = `Service ${service.metadata.name} has no selector and no ready endpoints`;
    return [
      finding(service, {
        reason: 'NoEndpoints',
        cause,
        fix: 'If a program such as Patroni manages its endpoints, check that program. Otherwise add a selector, or create an EndpointSlice for it.',
        isNormal: isRecent(view, service.metadata.creationTimestamp),
      }),
    ];
  }
  const pods = podsOf(view, service);
  if (pods === undefined) return [];
  if (pods.length === 0) return noPods(view, service);
  return [
    ...withoutIpv6(service, pods),
    ...ports.flatMap((port) => wrongPort(view, service, port, pods)),
    ...attributeTo(
      service,
      pods.flatMap((pod) => analysePod(view, pod).findings),
    ),
  ];
}

function withoutIpv6(service: Persisted<Service>, pods: readonly Persisted<Pod>[]): readonly Finding[] {
  const pod = pods.find(({ status }) => status?.podIPs?.every(({ ip }) => !ip.includes(':')));
  if (pod === undefined || service.spec.ipFamilies?.includes('IPv6') !== true) return [];
  return [
    finding(service, {
      reason: 'NoEndpoints',
      cause: `Pod ${pod.metadata.name} has no IPv6 address, so it gets none of the IPv6 traffic of Service ${service.metadata.name}`,
      fix: `Replace the pod if it is older than the cluster's IPv6 CIDRs. Otherwise enable IPv6 on node ${pod.spec.nodeName}.`,
    }),
  ];
}

function noPods(view: View, service: Persisted<Service>): readonly Finding[] {
  const { name, namespace } = service.metadata;
  const selector = service.spec.selector ?? {};

  const workload = [
    ...(view.list(resourceTypes.deployments, namespace) ?? []),
    ...(view.list(resourceTypes.statefulSets, namespace) ?? []),
  ].find(({ spec }) => matchesLabelSelector({ matchLabels: selector }, spec?.template.metadata?.labels));
  if (workload?.spec?.replicas === 0) {
    const cause = `Service ${name} has no endpoints: ${workload.kind} ${workload.metadata.name} is scaled to 0`;
    const command = kubectlOn(workload, 'scale', flag('--replicas', '1'));
    return [
      finding(service, { reason: 'ScaledToZero', cause, fix: 'Scale it up.', command, root: refOf(workload), isNormal: true }),
    ];
  }
  if (workload !== undefined) {
    const deployment =
      workload.kind === 'Deployment' ? view.get(resourceTypes.deployments, namespace, workload.metadata.name) : undefined;
    return attributeTo(service, (deployment ? analyseDeployment(view, deployment) : analyseReplicated(view, workload)).findings);
  }

  // These have no pods at times, and their own analysers know whether they should.
  const templates = [
    ...(view.list(resourceTypes.daemonSets, namespace) ?? []).map(({ spec }) => spec?.template),
    ...(view.list(resourceTypes.jobs, namespace) ?? []).map(({ spec }) => spec?.template),
    ...(view.list(resourceTypes.cronJobs, namespace) ?? []).map(({ spec }) => spec?.jobTemplate.spec?.template),
  ];
  if (templates.some((template) => matchesLabelSelector({ matchLabels: selector }, template?.metadata?.labels))) return [];

  const near = nearestPod(selector, view.list(resourceTypes.pods, namespace) ?? []);
  return [
    finding(service, {
      reason: 'SelectorMismatch',
      cause: `No pod matches the selector ${labelsText(selector)} of Service ${name}${near ? ` (did you mean ${near.selector}?)` : ''}`,
      evidence: [
        near && `${refKey(refOf(workloadOf(view, near.pod)))} has pods labelled ${labelsText(near.pod.metadata.labels)}.`,
      ],
      fix: near
        ? 'Correct the selector.'
        : `Correct the selector, or run the pods in namespace ${namespace}: a Service selects only there.`,
      command: near
        ? kubectlOn(service, 'set selector', near.selector)
        : kubectl(namespace, 'get', 'pods', flag('--show-labels')),
    }),
  ];
}

/** Finds the pod whose labels are most similar to a Service's selector, and a corrected selector that would match it. */
function nearestPod(selector: Readonly<Record<string, string>>, pods: readonly Persisted<Pod>[]) {
  const wanted = labelsText(selector).split(',');
  const candidates = pods.map((pod) => {
    const labels = labelsText(pod.metadata.labels).split(',');
    const matches = wanted.flatMap((label) => {
      if (labels.includes(label)) return { label, score: 2 };
      const [key, value = ''] = label.split('=');
      const typo = closestName(value, [pod.metadata.labels?.[key ?? ''] ?? '']);
      const near = typo === undefined ? labels.find((candidate) => candidate.endsWith(`=${value}`)) : `${key}=${typo}`;
      return near === undefined ? [] : { label: near, score: 1 };
    });
    return {
      pod,
      selector: matches.map(({ label }) => label).join(','),
      score: matches.reduce((sum, { score }) => sum + score, 0),
    };
  });
  return candidates.filter(({ score }) => score > 0).sort((a, b) => b.score - a.score)[0];
}

export function containerPorts({ spec }: Pod, protocol = 'TCP') {
  return [...spec.containers, ...(spec.initContainers ?? [])]
    .flatMap(({ ports = [] }) => ports)
    .filter((port) => (port.protocol ?? 'TCP') === protocol);
}

/** @returns undefined for a name that the pod does not define */
export function targetPortOf({ port, targetPort = port, protocol }: ServicePort, pod: Pod): number | undefined {
  return typeof targetPort === 'string'
    ? containerPorts(pod, protocol).find(({ name }) => name === targetPort)?.containerPort
    : Number(targetPort);
}

function wrongPort(
  view: View,
  service: Persisted<Service>,
  servicePort: ServicePort,
  pods: readonly Persisted<Pod>[],
): readonly Finding[] {
  const { port, targetPort = port, protocol = 'TCP' } = servicePort;
  const declared = pods.flatMap((pod) => containerPorts(pod, protocol));
  const isDeclared = declared.some(({ name, containerPort }) => name === targetPort || containerPort === targetPort);
  const pod = pods.find(isReady);
  const number = pod === undefined || protocol !== 'TCP' ? undefined : targetPortOf(servicePort, pod);

  const loopback = pod === undefined || number === undefined ? [] : loopbackPort(view, pod, number);
  if (loopback.length > 0) return attributeTo(service, loopback);

  const target = { targetPort, number, pod, isDeclared, hasDeclaredPorts: declared.length > 0 };
  const fault = portFault(view, target);
  if (fault === undefined) return [];

  // The pod of a Compose service declares only the port that makes it ready, which is no replacement for another.
  const other = pods.some(isComposePod) ? undefined : declared.find(({ containerPort }) => containerPort !== number);
  const index = service.spec.ports?.indexOf(servicePort);
  const patch = [{ op: 'replace', path: `/spec/ports/${index}/targetPort`, value: other?.containerPort }];
  return [
    finding(service, {
      reason: 'WrongTargetPort',
      isNormal: fault.isNormal,
      cause: `Service ${service.metadata.name} forwards port ${port} to targetPort ${targetPort}, but ${fault.problem}`,
      evidence: [
        fault.evidence,
        `Container ports: ${listText(declared.map(({ name, containerPort }) => (name ? `${containerPort} (${name})` : containerPort)))}`,
      ],
      fix: fault.fix,
      command: other === undefined || isDeclared ? undefined : patchCommand(service, patch),
      scope: `${refKey(refOf(service))} ${port}`,
    }),
  ];
}

interface TargetPort {
  readonly targetPort: ServicePort['targetPort'];
  /** A ready pod. */
  readonly pod: Persisted<Pod> | undefined;
  /** The TCP port that the target is on that pod. */
  readonly number: number | undefined;
  readonly isDeclared: boolean;
  readonly hasDeclaredPorts: boolean;
}

interface PortFault {
  readonly problem: string;
  readonly evidence?: string;
  readonly fix: string;
  readonly isNormal: boolean;
}

function portFault(view: View, { targetPort, pod, number, isDeclared, hasDeclaredPorts }: TargetPort): PortFault | undefined {
  if (typeof targetPort === 'string' && !isDeclared)
    return {
      problem: 'no container has a port with that name',
      fix: "Set targetPort to the application's port.",
      isNormal: false,
    };
  if (pod === undefined) return undefined;
  const isProven = isDeclared && pod.spec.containers.some(({ readinessProbe }) => readinessProbe !== undefined);
  if (isProven) return undefined;

  // Test the target port by connecting to it, because declaring container ports is optional and a declared port may be closed.
  const listens = number === undefined ? undefined : isPortOpen(view, pod, number);
  const fix = "Set targetPort to the application's port, and make sure that it listens on 0.0.0.0, not 127.0.0.1.";
  if (listens === false) {
    // Without a readiness probe, a pod is ready before it listens.
    const isStarting = isDeclared && isRecent(view, conditionOf(pod, 'Ready', 'True')?.lastTransitionTime);
    const evidence = `Pod ${pod.metadata.name} refuses connections on port ${number}.`;
    return { problem: 'nothing listens there', evidence, fix, isNormal: isStarting };
  }
  if (listens || isDeclared || !hasDeclaredPorts) return undefined;

  // Declaring a port is optional, so one that could not be tested is only a hint.
  const evidence = 'The port could not be tested. If the application does listen on it, declare it.';
  return { problem: 'no container declares that port', evidence, fix, isNormal: true };
}

function noAddress(view: View, service: Persisted<Service>): readonly Finding[] {
  const { metadata, spec, status } = service;
  const verdict = status?.conditions?.find(({ type }) => type === nodeLoadBalancer.condition);
  if (verdict?.reason === 'PortConflict')
    return [
      finding(service, {
        reason: 'NoLoadBalancer',
        cause: `A port of Service ${metadata.name} is already in use on the nodes`,
        evidence: [verdict.message],
        fix: /Service kube-system\/gateway[,;]/.test(verdict.message ?? '')
          ? `Publish the site through an Ingress, or choose another port. To free the gateway's ports instead, which ends all its sites, run "flotilla change settings --set 'disabledAddons=[gateway]'" on a control plane.`
          : 'Choose another port, or share ports 80 and 443 through an Ingress.',
      }),
    ];
  if (spec.type !== 'LoadBalancer' || (status?.loadBalancer?.ingress ?? []).length > 0) return [];
  if (secondsSince(view, metadata.creationTimestamp) < controllerGraceSeconds) return [];
  return [
    finding(service, {
      reason: 'NoLoadBalancer',
      cause: `No load balancer has assigned an address to Service ${metadata.name}`,
      evidence: [
        verdict?.message ?? lastWarning(view, service)?.message,
        spec.loadBalancerClass && `loadBalancerClass: ${spec.loadBalancerClass}`,
      ],
      fix: 'Check the load balancer controller, or use the node port.',
    }),
  ];
}
