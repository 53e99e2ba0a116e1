import { isReady, type NetworkPolicy, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { type Analysis, type Finding, finding, group, refOf } from './finding.ts';
import { addonOf } from './infrastructure/addons.ts';
import { isOwnNetworkFault } from './infrastructure/pod-network.ts';
import { probeProblems } from './infrastructure/probes.ts';
import { type Backend, followBackend, hasUndeclaredPorts, servicePortOf } from './kinds/backend.ts';
import { analysePod } from './kinds/pod.ts';
import { analyseService, containerPorts, podsOf, targetPortOf } from './kinds/service.ts';
import { blockingPolicies, type Peer } from './network-policies.ts';
import { count, kubectlOn, labelsText, listText } from './text.ts';
import type { View } from './view.ts';

const dnsPort = { protocol: 'UDP', number: 53, names: ['dns'] } as const;

function peerOf({ metadata, status }: Persisted<Pod>): Peer {
  return { namespace: metadata.namespace ?? '', labels: metadata.labels, ip: status?.podIP };
}

/** Whether a pod can reach a Service: DNS, endpoints, port and NetworkPolicies. */
export function analyseConnection(view: View, pod: Persisted<Pod>, to: Backend): Analysis {
  const backend = followBackend(view, pod, to);
  const client = pod.status?.phase === 'Running' ? [] : analysePod(view, pod).findings;
  const findings = group([
    ...client,
    ...dnsProblems(view, pod),
    ...backend,
    ...policyProblems(view, pod, to),
    ...pathProblems(view, pod, to),
  ]);
  const address = `${to.name}.${to.namespace}.svc${to.port === undefined ? '' : `:${to.port}`}`;
  const service = view.get(resourceTypes.services, to.namespace, to.name);
  const state = `${analysePod(view, pod).summary} ${service ? analyseService(view, service).summary : ''}`.trim();
  const checked =
    findings.length === 0
      ? 'Nothing in DNS, endpoints, ports or NetworkPolicies blocks'
      : `${count(findings.length, 'problem')} found on`;
  return { summary: `${checked} the connection from pod ${pod.metadata.name} to ${address}. ${state}`, findings };
}

/** What the probes have found between the nodes of the client and of the Service's pods. */
function pathProblems(view: View, pod: Persisted<Pod>, to: Backend): readonly Finding[] {
  const problemsAt = (name = '') => {
    const node = view.get(resourceTypes.nodes, undefined, name);
    return node ? probeProblems(view, node) : [];
  };
  const service = view.get(resourceTypes.services, to.namespace, to.name);
  const servers = new Set(((service && podsOf(view, service)) ?? []).filter(isReady).map(({ spec }) => spec.nodeName));
  servers.delete(pod.spec.nodeName);
  const atServers = [...servers].flatMap(problemsAt);
  const isOnPath = ({ reason, id }: Finding) =>
    reason.startsWith('PodNetwork')
      ? atServers.some((problem) => problem.id === id)
      : isOwnNetworkFault(reason) || reason === 'ServicesUnreachable';
  return [...problemsAt(pod.spec.nodeName).filter(isOnPath), ...atServers.filter(({ reason }) => isOwnNetworkFault(reason))];
}

function dnsProblems(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { dnsPolicy = 'ClusterFirst', hostNetwork = false, dnsConfig } = pod.spec;
  const { name } = pod.metadata;
  const dns = view.get(resourceTypes.services, 'kube-system', 'kube-dns');
  if (dns === undefined) return [];

  const isClusterFirst = dnsPolicy === 'ClusterFirstWithHostNet' || (dnsPolicy === 'ClusterFirst' && !hostNetwork);
  if (!isClusterFirst && !dnsConfig?.nameservers?.includes(dns?.spec.clusterIP ?? '')) {
    const cause = `Pod ${name} does not use cluster DNS: its dnsPolicy is ${dnsPolicy}${hostNetwork ? ' with hostNetwork' : ''}`;
    return [
      finding(pod, { reason: 'NoClusterDns', cause, fix: `Set dnsPolicy to ClusterFirst${hostNetwork ? 'WithHostNet' : ''}.` }),
    ];
  }

  const down = followBackend(view, pod, { namespace: 'kube-system', name: 'kube-dns', port: 53 });
  if (down.length > 0 && dns !== null && addonOf(dns) !== undefined) return down;
  if (down.length > 0)
    return down.map((problem) => ({
      ...problem,
      cause: `Cluster DNS is down: ${problem.cause}`,
      fix: { text: 'Check that cluster DNS runs.', command: 'flotilla status' },
    }));

  const servers = (view.list(resourceTypes.endpointSlices, 'kube-system') ?? [])
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === 'kube-dns')
    .flatMap(({ endpoints }) => endpoints ?? []);
  const server = { namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' }, ip: servers[0]?.addresses[0] };
  const policies = hostNetwork ? [] : blockingPolicies(view, 'Egress', peerOf(pod), server, dnsPort);
  return blocked(
    pod,
    policies,
    'DnsBlocked',
    `DNS queries from pod ${name}`,
    'Add an egress rule for UDP and TCP port 53 to pods labelled k8s-app=kube-dns in kube-system.',
  );
}

function policyProblems(view: View, pod: Persisted<Pod>, to: Backend): readonly Finding[] {
  const service = view.get(resourceTypes.services, to.namespace, to.name);
  if (!service || pod.spec.hostNetwork === true) return [];

  const servicePort =
    servicePortOf(service, to.port) ??
    (typeof to.port === 'number' && hasUndeclaredPorts(service) ? { port: to.port } : undefined);
  if (servicePort === undefined) return [];

  const protocol = servicePort.protocol ?? 'TCP';
  return (podsOf(view, service) ?? []).filter(isReady).flatMap((target) => {
    const number = targetPortOf(servicePort, target);
    if (number === undefined || target.metadata.uid === pod.metadata.uid) return [];

    const names = containerPorts(target, protocol).flatMap(({ name, containerPort }) =>
      containerPort === number ? (name ?? []) : [],
    );
    const port = { protocol, number, names };
    const from = peerOf(pod);
    const into = peerOf(target);

    const path = `from pod ${pod.metadata.name} to pod ${target.metadata.name} on ${protocol} port ${number}`;
    const rule = (direction: string, { labels, namespace }: Peer) =>
      `Add an ${direction} pods labelled ${labelsText(labels) || '(none)'} in namespace ${namespace} on port ${number}, the pod's port and not the Service's.`;
    const ingress = target.spec.hostNetwork === true ? [] : blockingPolicies(view, 'Ingress', into, from, port);
    return [
      ...blocked(
        pod,
        blockingPolicies(view, 'Egress', from, into, port),
        'EgressBlocked',
        `egress ${path}`,
        rule('egress rule to', into),
      ),
      ...blocked(pod, ingress, 'IngressBlocked', `ingress ${path}`, rule('ingress rule from', from)),
    ];
  });
}

function blocked(
  pod: Persisted<Pod>,
  policies: readonly Persisted<NetworkPolicy>[],
  reason: string,
  traffic: string,
  fix: string,
): readonly Finding[] {
  const [first] = policies;
  if (first === undefined) return [];
  const names = listText(policies.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
  const cause = policies.length === 1 ? `NetworkPolicy ${names} blocks ${traffic}` : `NetworkPolicies ${names} block ${traffic}`;
  const evidence = ['A pod that a policy selects gets only the traffic that some rule allows, and no rule matches.'];
  return [finding(pod, { reason, cause, evidence, fix, command: kubectlOn(first, 'edit'), root: refOf(first) })];
}
