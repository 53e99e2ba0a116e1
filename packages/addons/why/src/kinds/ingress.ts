import {
  type Ingress,
  ingressClassOf,
  ingressUrls,
  type Persisted,
  resourceTypes,
  servingAddresses,
  urlRequirement,
} from '@flotilla/api';
import { type Analysis, type Finding, finding, isProblem, refInSameNamespace } from '../finding.ts';
import { count, flag, kubectl, listText, patchCommand } from '../text.ts';
import { lastWarning, namesOf, type View } from '../view.ts';
import { awaitsAcme, unrecordedOrder } from './awaited-order.ts';
import { type Backend, followBackend } from './backend.ts';
import { certificateProblems } from './certificate.ts';
import { gatewayRejection, hostUsers, refusedHosts } from './gateway-events.ts';

export function ingressBackends({ metadata: { namespace = '' }, spec }: Persisted<Ingress>): readonly Backend[] {
  const { rules = [], defaultBackend } = spec ?? {};
  return [defaultBackend, ...rules.flatMap(({ http }) => http?.paths ?? []).map(({ backend }) => backend)]
    .flatMap((backend) => backend?.service ?? [])
    .map(({ name, port }) => ({ namespace, name, port: port?.number ?? port?.name }));
}

export function analyseIngress(view: View, ingress: Persisted<Ingress>): Analysis {
  const { name, namespace = '' } = ingress.metadata;
  const { tls = [] } = ingress.spec ?? {};
  const services = ingressBackends(ingress);
  const secretNames = tls.flatMap(({ secretName }) => secretName || []);
  const certificates = secretNames.flatMap((secretName) => tlsSecretProblems(view, ingress, secretName));
  // The gateway also warns of a Secret that is being issued. If it restarts before the Secret appears, it never takes that back.
  const judged = secretNames
    .filter(
      (secretName) =>
        view.get(resourceTypes.secrets, namespace, secretName) ||
        certificates.some(({ reason, chain }) => reason === 'CertificateNotIssued' && chain.at(-1)?.name === secretName),
    )
    .map((secretName) => `secret "${namespace}/${secretName}" not found`);
  const backends = services.flatMap((service) => followBackend(view, ingress, service));
  const findings = [...wrongClass(view, ingress), ...refusedHosts(view, ingress), ...backends, ...certificates];
  return {
    summary: `Ingress ${name} has ${count(services.length, 'backend')}.${whereServed(ingress)}${hostUsers(view, ingress)}`,
    findings: findings.some(isProblem) ? findings : [...gatewayRejection(view, ingress, judged), ...findings],
  };
}

function tlsSecretProblems(view: View, ingress: Persisted<Ingress>, secretName: string): readonly Finding[] {
  const { name, namespace = '', annotations = {} } = ingress.metadata;
  const unissued = certificateProblems(view, ingress, secretName);
  if (unissued.length > 0 || view.get(resourceTypes.secrets, namespace, secretName) !== null) return unissued;
  // With ssl-passthrough, the pod presents the certificate.
  if (/^(?:true|t|1)$/i.test(annotations['nginx.ingress.kubernetes.io/ssl-passthrough'] ?? '')) return [];

  const isAwaited = awaitsAcme(view, ingress, secretName);
  if (isAwaited === true) return [unrecordedOrder(view, ingress, secretName)];
  return [
    finding(ingress, {
      reason: 'MissingSecret',
      cause: `TLS Secret "${secretName}" of Ingress ${name} does not exist in namespace ${namespace}`,
      evidence: ["Clients get the ingress controller's default certificate."],
      fix:
        isAwaited === false
          ? 'Create the Secret.'
          : 'If the cluster has ACME enabled, wait for its order. Otherwise create the Secret.',
      command: kubectl(namespace, 'create', 'secret', 'tls', secretName, flag('--cert', 'FILE'), flag('--key', 'FILE')),
      root: refInSameNamespace(ingress, 'Secret', secretName),
    }),
  ];
}

/** A sentence after a space; '' while the Ingress has no address. */
function whereServed(ingress: Ingress): string {
  const urls = ingressUrls(ingress);
  if (urls.length === 0) return '';
  const needs = new Set(urls.flatMap((url) => urlRequirement(url, servingAddresses(ingress)) ?? []));
  return ` It is at ${listText(urls)}${needs.size === 0 ? '' : `, where ${[...needs].join(', and ')}`}.`;
}

function wrongClass(view: View, ingress: Persisted<Ingress>): readonly Finding[] {
  // Another controller may serve the class annotation without an IngressClass, and then publishes an address.
  const isUnserved =
    !ingress.status?.loadBalancer?.ingress?.length && lastWarning(view, ingress, /^UnknownIngressClass$/) !== undefined;
  const className = isUnserved ? ingressClassOf(ingress) : ingress.spec?.ingressClassName;
  if (!className || view.get(resourceTypes.ingressClasses, undefined, className) !== null) return [];
  const classes = namesOf(view, resourceTypes.ingressClasses);
  return [
    finding(ingress, {
      reason: 'MissingIngressClass',
      cause: `IngressClass "${className}" does not exist, so no controller serves Ingress ${ingress.metadata.name}`,
      evidence: [`IngressClasses: ${listText(classes)}`],
      fix: 'Use an existing class, or install that ingress controller.',
      command: classes[0] && patchCommand(ingress, { spec: { ingressClassName: classes[0] } }),
    }),
  ];
}
