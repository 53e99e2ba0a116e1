import { type Ingress, ingressUrls, type Persisted, resourceTypes } from '@flotilla/api';
import { type Analysis, type Finding, finding, refInSameNamespace } from '../finding.js';
import { count, flag, kubectl, listText, patchCommand } from '../text.js';
import { namesOf, type View } from '../view.js';
import { followBackend } from './backend.js';
import { certificateProblems } from './certificate.js';
import { gatewayRejection, hostUsers } from './gateway-events.js';

export function analyseIngress(view: View, ingress: Persisted<Ingress>): Analysis {
  const { name, namespace = '' } = ingress.metadata;
  const { rules = [], defaultBackend, tls = [] } = ingress.spec ?? {};
  const services = [defaultBackend, ...rules.flatMap(({ http }) => http?.paths ?? []).map(({ backend }) => backend)].flatMap(
    (backend) => backend?.service ?? [],
  );
  const certificates = tls.flatMap(({ secretName }) => {
    const unissued = secretName ? certificateProblems(view, ingress, secretName) : [];
    if (unissued.length > 0) return unissued;
    if (!secretName || view.get(resourceTypes.secrets, namespace, secretName) !== null) return [];
    return finding(ingress, {
      reason: 'MissingSecret',
      cause: `TLS Secret "${secretName}" of Ingress ${name} does not exist in namespace ${namespace}`,
      evidence: ["Clients get the ingress controller's default certificate."],
      fix: 'Create the Secret.',
      command: kubectl(namespace, 'create', 'secret', 'tls', secretName, flag('--cert', 'FILE'), flag('--key', 'FILE')),
      root: refInSameNamespace(ingress, 'Secret', secretName),
    });
  });
  const backends = services.flatMap((one) =>
    followBackend(view, ingress, { namespace, name: one.name, port: one.port?.number ?? one.port?.name }),
  );
  const findings = [...wrongClass(view, ingress), ...backends, ...certificates];
  return {
    summary: `Ingress ${name} has ${count(services.length, 'backend')}.${whereServed(ingress)}${hostUsers(view, ingress)}`,
    findings: findings.length > 0 ? findings : gatewayRejection(view, ingress),
  };
}

/** A sentence after a space; '' while the Ingress has no address. */
function whereServed(ingress: Ingress): string {
  const urls = ingressUrls(ingress);
  const { ip, hostname } = ingress.status?.loadBalancer?.ingress?.[0] ?? {};
  if (urls.length === 0) return '';
  // Clients resolve *.localhost to 127.0.0.1 themselves.
  const isResolved = urls.every(
    (url) => url.includes(`//${ip ?? hostname}`) || (ip === '127.0.0.1' && /[/.]localhost[:/]/.test(url)),
  );
  return ` It is at ${listText(urls)}${isResolved ? '' : `, where the name must resolve to ${ip ?? hostname}`}.`;
}

function wrongClass(view: View, ingress: Persisted<Ingress>): readonly Finding[] {
  const className = ingress.spec?.ingressClassName;
  if (className === undefined || view.get(resourceTypes.ingressClasses, undefined, className) !== null) return [];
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
