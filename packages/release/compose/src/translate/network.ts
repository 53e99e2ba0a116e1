/** Names and networks: a Service and a NetworkPolicy for each service. */

import { composeNames, isComposeHostName, type KubernetesObject, linkNames } from '@flotilla/api';
import { manifest } from './manifest.ts';
import type { Context, Member } from './member.ts';
import { networkNameOf } from './model.ts';
import { toHostName } from './names.ts';
import { type ContainerPort, portsInFile, portsOfImage } from './ports.ts';

/** The Service leads to all ports, so its list is only for the reader. */
const listedPortsMax = 20;
/** A Service with a cluster IP needs one port. */
const placeholderPort = { name: composeNames.noPortName, port: 9 };

/** On a service's policy: its networks, each as `APPLICATION/NETWORK`. */
export const networksAnnotation = 'flotilla.local/networks';

const inSystemNamespace = (matchLabels: Readonly<Record<string, string>>) => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } },
  podSelector: { matchLabels },
});
const gateway = inSystemNamespace({ 'app.kubernetes.io/name': 'gateway' });
const dnsRule = {
  to: [inSystemNamespace({ 'k8s-app': 'kube-dns' })],
  ports: ['UDP', 'TCP'].map((protocol) => ({ port: 53, protocol })),
};

export function selectorOf({ label }: Member): Record<string, string> {
  return { [composeNames.serviceLabel]: label };
}

export function networksOf({ service: { networks = {}, network_mode: mode } }: Member): readonly string[] {
  if (mode === 'none') return [];
  // Docker's default bridge cannot be the name of a project's network.
  return mode === undefined ? Object.keys(networks) : ['(bridge)'];
}

export function peerSelector(labels: readonly string[]): readonly object[] {
  return [{ podSelector: { matchExpressions: [{ key: composeNames.serviceLabel, operator: 'In', values: labels }] } }];
}

function peersOf(member: Member, members: readonly Member[]): readonly Member[] {
  const own = networksOf(member);
  return members.filter((other) => networksOf(other).some((network) => own.includes(network)));
}

/** Every name under which Docker resolves a service. */
export function namesOf({ name, service }: Member, members: readonly Member[]): readonly string[] {
  const aliases = Object.values(service.networks ?? {}).flatMap((network) => network?.aliases ?? []);
  const links = members.flatMap((other) => other.service.links ?? []).map((link) => link.split(':'));
  const linked = links.flatMap(([target, alias]) => (target === name ? (alias ?? []) : []));
  const names = [name, service.container_name, service.hostname, ...aliases, ...linked].flatMap(
    (one) => one?.toLowerCase() || [],
  );
  return [...new Set(names)].filter((one) => one !== 'localhost');
}

/**
 * The names that a service's containers have without the file stating them: Compose's `PROJECT-SERVICE-1`, and a host name
 * that had to be renamed. A stated name wins. They are not in the pod's `names`, where a new replica would restart the others.
 */
export function containerNamesOf({ project }: Context, member: Member, members: readonly Member[]): readonly string[] {
  const { name, service, replicas } = member;
  const numbered = Array.from(
    { length: service.container_name ? 0 : replicas },
    (_, index) => `${project.name}-${name}-${index + 1}`,
  );
  const taken = members.flatMap((other) => [other.label, ...namesOf(other, members)]);
  return [...numbered, ...(service.hostname ? [toHostName(service.hostname)] : [])]
    .map((one) => one.toLowerCase())
    .filter((one) => isComposeHostName(one) && one !== 'localhost' && !taken.includes(one));
}

/** The names that the service has for other projects, in each of its networks. Those of `links` stay within the project. */
function membershipOf(context: Context, member: Member, members: readonly Member[]): string {
  const { service, isJob } = member;
  const entries = Object.entries(service.network_mode === undefined ? (service.networks ?? {}) : {}).map(([key, settings]) => {
    const inNetwork = { ...member, service: { ...service, networks: { [key]: settings } } };
    const names = isJob ? [] : [...namesOf(inNetwork, []), ...containerNamesOf(context, member, members)];
    return [`${context.facts.application}/${networkNameOf(context.project, key)}`, names];
  });
  return JSON.stringify(Object.fromEntries(entries));
}

/** A name has one meaning in a namespace, where Docker gives it one in each network. */
export function checkNames({ report }: Context, members: readonly Member[]): void {
  const claims = members.flatMap((member) =>
    [...new Set([member.label, ...namesOf(member, members)])].map((name) => ({ name, member })),
  );
  for (const [name, group] of Map.groupBy(claims, (claim) => claim.name)) {
    const owners = group.map(({ member }) => member).filter(({ isJob }) => !isJob);
    const [first, second] = owners;
    if (first === undefined || second === undefined || first.label === second.label) continue;

    const haveSameNetworks = new Set(owners.map((owner) => networksOf(owner).toSorted().join())).size === 1;
    if (haveSameNetworks && owners.every(({ label }) => label !== name)) continue;
    report.refuse(second.path, `has the name ${name}, as ${first.name} has; give one of them another name or alias`, name);
  }
}

export function namedPort({ port, protocol }: ContainerPort): ContainerPort & { readonly name: string } {
  return { name: `${protocol.toLowerCase()}-${port}`, port, protocol };
}

/**
 * @param gatewayPorts those to which the gateway connects
 * @param earlierNames further names that it keeps
 */
export function serviceOf(
  context: Context,
  member: Member,
  members: readonly Member[],
  gatewayPorts: readonly number[],
  earlierNames: readonly string[],
): KubernetesObject {
  const declared = [...portsInFile(member), ...portsOfImage(member)].slice(0, listedPortsMax);
  const all = [...gatewayPorts.map((port): ContainerPort => ({ port, protocol: 'TCP' })), ...declared].map(namedPort);
  const ports = [...new Map(all.map((port) => [port.name, port])).values()];

  const names = new Set([...namesOf(member, members), ...containerNamesOf(context, member, members), ...earlierNames]);
  const aliases = [...names].filter((name) => name !== member.label);
  const annotations = {
    [composeNames.allPortsAnnotation]: 'true',
    ...(aliases.length > 0 && { [composeNames.aliasesAnnotation]: aliases.join(',') }),
  };
  const spec = { selector: selectorOf(member), ports: ports.length > 0 ? ports : [placeholderPort] };
  return manifest('v1', 'Service', { name: member.label, annotations }, { spec });
}

/** As in Docker, only the services of its networks reach a service, and those of other projects need a link. */
export function policyOf(
  context: Context,
  member: Member,
  members: readonly Member[],
  open: {
    readonly gatewayPorts: readonly number[];
    readonly published: readonly ContainerPort[];
    readonly keptPeers: readonly string[];
  },
): KubernetesObject {
  const { project, facts } = context;
  const values = [...peersOf(member, members).map(({ label }) => label), ...open.keptPeers];
  const peers = peerSelector(values);
  const gatewayPorts = open.gatewayPorts.map((port) => ({ port, protocol: 'TCP' }));
  const ingress = [
    ...(values.length > 0 ? [{ from: peers }] : []),
    ...(gatewayPorts.length > 0 ? [{ from: [gateway], ports: gatewayPorts }] : []),
    ...(open.published.length > 0 ? [{ ports: open.published }] : []),
  ];

  const isInternal = networksOf(member).every((network) => project.networks?.[network]?.internal === true);
  const egress = values.length > 0 ? [{ to: peers }, dnsRule] : [];
  const spec = {
    podSelector: { matchLabels: selectorOf(member) },
    policyTypes: isInternal ? ['Ingress', 'Egress'] : ['Ingress'],
    ...(ingress.length > 0 && { ingress }),
    ...(isInternal && egress.length > 0 && { egress }),
  };
  const networks = networksOf(member).map((network) => `${facts.application}/${network}`);
  const annotations = {
    [networksAnnotation]: networks.join(','),
    [linkNames.membershipAnnotation]: membershipOf(context, member, members),
  };
  return manifest('networking.k8s.io/v1', 'NetworkPolicy', { name: member.label, annotations }, { spec });
}
