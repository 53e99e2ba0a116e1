import { objectsReferringOutside, referringTypes, resourceTypes, trustedNamespacesAnnotation } from '@flotilla/api';
import { gateways } from '../kinds/gateway.js';
import type { View } from '../view.js';
import type { Warning } from '../warnings.js';

const objectsListedMax = 100;

/** Warns of an upgraded cluster that trusts the users of single namespaces, and lists what opting in would affect. */
export function trustWarnings(view: View): readonly Warning[] {
  const system = view.get(resourceTypes.namespaces, undefined, 'kube-system');
  if (system?.metadata.annotations?.[trustedNamespacesAnnotation] !== 'true') return [];
  const written = objectsReferringOutside((type) => view.list(type) ?? [], [...referringTypes, gateways]);
  // The gateway emits these events for the routes that it would no longer serve.
  const routes = (view.list(resourceTypes.events) ?? [])
    .filter(({ type, message = '' }) => type === 'Warning' && message.includes('trusted-namespaces'))
    .map(({ involvedObject: { kind, namespace, name } }) => `${kind} ${namespace}/${name}`);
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

function listed(names: readonly string[]): string {
  const unique = [...new Set(names)];
  const rest = unique.length - objectsListedMax;
  return unique.slice(0, objectsListedMax).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}
