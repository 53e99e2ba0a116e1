import type { KubernetesObject, Persisted, ResourceType } from '@flotilla/api';
import { type Analysis, asNormal, finding, isProblem } from '../finding.js';
import { type Condition, conditionOf, type View } from '../view.js';
import { certificateProblems, listenerCertificateProblems } from './certificate.js';
import { gatewayRejection, hostUsers } from './gateway-events.js';

interface Conditions {
  readonly conditions?: readonly Condition[];
}

interface Listener {
  readonly name: string;
  readonly tls?: { readonly certificateRefs?: readonly { readonly name: string }[] };
}

/** A Gateway, ListenerSet or BackendTLSPolicy. */
interface GatewayObject extends KubernetesObject {
  readonly spec?: { readonly gatewayClassName?: string; readonly listeners?: readonly Listener[] };
  readonly status?: Conditions & {
    readonly listeners?: readonly (Conditions & { readonly name: string })[];
    readonly ancestors?: readonly Conditions[];
  };
}

export const gatewayApi = { group: 'gateway.networking.k8s.io', version: 'v1', namespaced: true } as const;
export const gateways: ResourceType<GatewayObject> = { ...gatewayApi, kind: 'Gateway', plural: 'gateways' };
export const listenerSets: ResourceType<GatewayObject> = { ...gatewayApi, kind: 'ListenerSet', plural: 'listenersets' };
export const backendTlsPolicies: ResourceType<GatewayObject> = {
  ...gatewayApi,
  kind: 'BackendTLSPolicy',
  plural: 'backendtlspolicies',
};

/** The fix for each reason of a Gateway API condition. */
const fixes: readonly (readonly [RegExp, string])[] = [
  [/^RefNotPermitted$/, 'Create a ReferenceGrant in the namespace of the referenced object.'],
  [/CACertificate/, 'Refer to a ConfigMap that has the CA certificate, in PEM, under the key ca.crt.'],
  [/CertificateRef$/, 'Refer to a Secret of type kubernetes.io/tls with a valid certificate and key.'],
  [/Conflict$/, 'Give one of the listeners another port or hostname.'],
  [/^Conflicted$/, 'Delete one of the policies, or give each its own sectionName.'],
  [/^NotAllowed$/, "Allow the ListenerSet's namespace in the Gateway's spec.allowedListeners."],
  [/^Address/, "See the events of the Gateway's Service: it needs a load balancer address on which its ports are free."],
  [/^(NotAllowedBy|NoMatching)/, "Match the route's hostnames, namespace and sectionName to a listener of the Gateway."],
];

/** The reasons with which a Gateway or ListenerSet repeats that its listeners do not work. */
const summaryReasons: readonly string[] = ['Invalid', 'ListenersNotValid', 'ListenersNotResolved'];

export function fixFor(reason: string): string {
  return fixes.find(([pattern]) => pattern.test(reason))?.[1] ?? 'Correct or remove the setting that the message names.';
}

/** Reports the failed conditions of the listeners or ancestors, or else of the object itself, which only summarizes them. */
export function analyseGatewayObject(view: View, object: Persisted<GatewayObject>): Analysis {
  const subject = `${object.kind} ${object.metadata.name}`;
  const failures = (what: string, status: Conditions, types = ['ResolvedRefs', 'Accepted']) =>
    types
      .flatMap((type) => conditionOf({ status }, type, 'False') ?? [])
      .slice(0, 1)
      .map(({ type, reason = type, message }) =>
        finding(object, { reason, cause: `${what} does not work (${reason}): ${message}`, fix: fixFor(reason) }),
      );

  const { listeners = [], ancestors = [], ...own } = object.status ?? {};
  const parts = [
    ...listeners.flatMap((listener) => {
      const title = `Listener ${listener.name} of ${subject}`;
      return failures(title, listener).flatMap((found) =>
        found.reason === 'InvalidCertificateRef' && isBeingIssued(view, object, listener.name)
          ? [...failures(title, listener, ['Accepted']), asNormal(found)]
          : found,
      );
    }),
    ...ancestors.flatMap((ancestor) => failures(subject, ancestor)),
  ];

  const ofObject = failures(subject, own, ['Accepted', 'ResolvedRefs', 'Programmed']).filter(
    ({ reason }) => parts.length === 0 || !summaryReasons.includes(reason),
  );

  const findings = parts.some(isProblem) ? parts : [...ofObject, ...parts];
  const all = [...listenerCertificateProblems(view, object), ...findings];
  return {
    summary: `${subject} has ${findings.length === 0 ? 'no ' : ''}failed conditions.${hostUsers(view, object)}`,
    findings: all.some(isProblem) ? all : [...gatewayRejection(view, object), ...all],
  };
}

function isBeingIssued(view: View, object: Persisted<GatewayObject>, listener: string): boolean {
  const secrets = object.spec?.listeners?.find(({ name }) => name === listener)?.tls?.certificateRefs ?? [];
  const findings = secrets.flatMap(({ name }) => certificateProblems(view, object, name));
  return findings.length > 0 && !findings.some(isProblem);
}
