import type { KubernetesObject, Persisted, ResourceType } from '@flotilla/api';
import { type Analysis, type Finding, finding, isProblem } from '../finding.ts';
import { count, didYouMean } from '../text.ts';
import { type Condition, conditionOf, namesOf, type View } from '../view.ts';
import { type Backend, followBackend } from './backend.ts';
import { fixFor } from './gateway.ts';
import { gatewayRejection, hostUsers, refusedHosts } from './gateway-events.ts';
import { gatewayApi as api, gatewayClasses, gateways, listenerSets } from './gateway-types.ts';

interface Reference {
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
  readonly port?: number;
}

interface Route extends KubernetesObject {
  readonly spec?: {
    readonly parentRefs?: readonly Reference[];
    readonly rules?: readonly { readonly backendRefs?: readonly Reference[] }[];
  };
  readonly status?: { readonly parents?: readonly { readonly conditions?: readonly Condition[] }[] };
}

export const routeTypes: readonly ResourceType<Route>[] = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'].map(
  (kind) => ({ ...api, kind, plural: `${kind.toLowerCase()}s` }),
);
const apiVersion = `${api.group}/${api.version}`;

export function routeBackends({ metadata, spec }: Persisted<Route>): readonly Backend[] {
  return (spec?.rules ?? [])
    .flatMap(({ backendRefs = [] }) => backendRefs)
    .filter(({ kind = 'Service' }) => kind === 'Service')
    .map(({ namespace = metadata.namespace ?? '', name, port }) => ({ namespace, name, port }));
}

/** The Gateways that a route attaches to, directly or through a ListenerSet. */
export function routeGateways(view: View, { metadata, spec }: Persisted<Route>): readonly Persisted[] {
  return (spec?.parentRefs ?? []).flatMap(({ kind = 'Gateway', namespace = metadata.namespace, name }) => {
    if (kind === 'Gateway') return view.get(gateways, namespace, name) ?? [];
    const parent = kind === 'ListenerSet' ? view.get(listenerSets, namespace, name)?.spec?.parentRef : undefined;
    return (parent && view.get(gateways, parent.namespace ?? namespace, parent.name)) ?? [];
  });
}

export function analyseRoute(view: View, route: Persisted<Route>): Analysis {
  const { name } = route.metadata;
  const backends = routeBackends(route);
  const findings = [
    ...(route.spec?.parentRefs ?? []).flatMap((parent) => missingParent(view, route, parent)),
    ...refusedHosts(view, route),
    ...backends.flatMap((backend) => followBackend(view, route, backend)),
  ];

  const rejections = (route.status?.parents ?? []).flatMap((status) =>
    ['Accepted', 'ResolvedRefs'].flatMap((type) => conditionOf({ status }, type, 'False') ?? []),
  );
  if (!findings.some(isProblem)) {
    for (const { type, reason = type, message } of rejections) {
      const fix = fixFor(reason);
      findings.push(finding(route, { reason, cause: `The Gateway rejects ${route.kind} ${name} (${reason}): ${message}`, fix }));
    }
  }

  return {
    summary: `${route.kind} ${name} has ${count(backends.length, 'backend')}.${hostUsers(view, route)}`,
    findings: findings.some(isProblem) ? findings : [...gatewayRejection(view, route), ...findings],
  };
}

function missingParent(view: View, route: Persisted<Route>, parent: Reference): readonly Finding[] {
  const { kind = 'Gateway', name, namespace = route.metadata.namespace ?? '' } = parent;
  const type = [gateways, listenerSets].find((candidate) => candidate.kind === kind);
  if (type === undefined) return [];
  const gateway = view.get(type, namespace, name);
  if (gateway === null) {
    const cause = `${kind} "${name}" does not exist in namespace ${namespace}${didYouMean(name, namesOf(view, type, namespace))}`;
    const fix = `Create the ${kind}, or correct the name and namespace in parentRefs.`;
    return [finding(route, { reason: 'MissingGateway', cause, fix, root: { apiVersion, kind, namespace, name } })];
  }
  const className = gateway?.spec?.gatewayClassName;
  if (className === undefined || view.get(gatewayClasses, undefined, className) !== null) return [];
  const cause = `GatewayClass "${className}" of Gateway ${name} does not exist`;
  const fix = 'Create it with controllerName flotilla.local/gateway, or use an existing class.';
  return [
    finding(route, { reason: 'MissingGatewayClass', cause, fix, root: { apiVersion, kind: 'GatewayClass', name: className } }),
  ];
}
