import {
  gatewaySharing,
  objectsReferringOutside,
  referringTypes,
  resourceTypes,
  trustedNamespacesAnnotation,
} from '@flotilla/api';
import { gateways } from './kinds/gateway-types.js';
import { eventTime, type View } from './view.js';

const objectsListedMax = 100;

/** Warns of an upgraded cluster that trusts the users of single namespaces, and lists what opting in would affect. */
export function trustWarnings(view: View): readonly Readonly<Record<'reason' | 'cause' | 'fix', string>>[] {
  const system = view.get(resourceTypes.namespaces, undefined, 'kube-system');
  if (system?.metadata.annotations?.[trustedNamespacesAnnotation] !== 'true') return [];
  const written = objectsReferringOutside((type) => view.list(type) ?? [], [...referringTypes, gateways]);
  const routes = dependentRoutes(view);
  const effects = [
    ...(written.length === 0 ? [] : [`only an administrator can create ${listed(written)}`]),
    ...(routes.length === 0 ? [] : [`${listed(routes)} would change as their events say`]),
  ];
  const check = effects.length === 0 ? 'No object is affected' : `Afterwards, ${effects.join('; ')}`;
  return [
    {
      reason: 'TrustedNamespaces',
      cause: "In this upgraded cluster, the user of one namespace can take another's addresses and hostnames",
      fix: `Opt in with "kubectl annotate namespace kube-system ${trustedNamespacesAnnotation}-". ${check}.`,
    },
  ];
}

/** The Ingresses and routes whose latest event on the subject says that they depend on the legacy behavior. */
function dependentRoutes(view: View): readonly string[] {
  const events = (view.list(resourceTypes.events) ?? []).toSorted((a, b) => Date.parse(eventTime(a)) - Date.parse(eventTime(b)));
  const names = new Set<string>();
  for (const {
    reason,
    involvedObject: { kind, namespace, name },
  } of events) {
    if (reason === gatewaySharing.legacyReason) names.add(`${kind} ${namespace}/${name}`);
    else if (reason === gatewaySharing.legacyResolvedReason) names.delete(`${kind} ${namespace}/${name}`);
  }
  return [...names];
}

function listed(names: readonly string[]): string {
  const rest = names.length - objectsListedMax;
  return names.slice(0, objectsListedMax).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}
