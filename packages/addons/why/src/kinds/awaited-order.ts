import { acmeNames, type Ingress, type Persisted, resourceTypes } from '@flotilla/api';
import { ingressTlsSecrets, optsOutOfAcme, servedIngresses } from '@flotilla/api/internal/acme-selection.js';
import { type Finding, finding, refInSameNamespace } from '../finding.js';
import { slowSettlingSeconds } from '../limits.js';
import { isRecent, type View } from '../view.js';

/** Whether the ACME controller is to issue a missing Secret. Undefined if the user may not see whether ACME is enabled. */
export function awaitsAcme(view: View, ingress: Persisted<Ingress>, secretName: string): boolean | undefined {
  const entriesOf = (user: Ingress) => ingressTlsSecrets(user).filter((entry) => entry.secretName === secretName);
  const all = view.list(resourceTypes.ingresses, ingress.metadata.namespace) ?? [ingress];
  const classes = view.list(resourceTypes.ingressClasses);
  const users = (classes === undefined ? all : servedIngresses(all, classes)).filter((user) => entriesOf(user).length > 0);
  if (users.some(optsOutOfAcme) || users.flatMap(entriesOf).every(({ hosts }) => hosts.length === 0)) return false;

  const settings = settingsOf(view);
  if (settings === null) return false;
  return settings === undefined || classes === undefined ? undefined : true;
}

/** The controller places one order at a time, so a new Secret can wait for its record. */
export function unrecordedOrder(view: View, ingress: Persisted<Ingress>, secretName: string): Finding {
  const changes = [ingress, settingsOf(view) ?? ingress].flatMap(({ metadata }) => [
    metadata.creationTimestamp,
    ...(metadata.managedFields ?? []).map(({ time }) => time),
  ]);
  const isNormal = changes.some((time) => isRecent(view, time, slowSettlingSeconds));
  return finding(ingress, {
    reason: 'CertificateNotIssued',
    isNormal,
    cause: `The certificate in Secret "${secretName}" has not been issued`,
    evidence: ['ACME is enabled, and its order has not begun.'],
    fix: isNormal
      ? 'Wait for the order, which usually takes less than a minute.'
      : "Wait if many certificates are being ordered. Otherwise read the controller manager's log.",
    root: refInSameNamespace(ingress, 'Secret', secretName),
  });
}

function settingsOf(view: View): Persisted | null | undefined {
  return view.get(resourceTypes.configMaps, acmeNames.namespace, acmeNames.settings);
}
