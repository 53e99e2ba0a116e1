// Which Secrets the ACME controller issues. `flotilla why` must agree with it before an order is recorded.

import type { Ingress, IngressClass } from '../generated/types.js';
import { gatewayControllerName, ingressClassOf } from '../kinds/networking/gateway-selection.js';
import type { Persisted } from '../objects.js';
import { acmeAnnotations } from './acme-protocol.js';

const certManagerAnnotations = ['cert-manager.io/issuer', 'cert-manager.io/cluster-issuer'];

/** A Secret is left alone if any object that names it opts out. */
export function optsOutOfAcme({ metadata: { annotations = {} } }: Persisted): boolean {
  return (annotations[acmeAnnotations.enabled] ?? 'true') !== 'true' || certManagerAnnotations.some((key) => key in annotations);
}

/** The Ingresses of the built-in gateway's classes. */
export function servedIngresses<T extends Ingress>(ingresses: readonly T[], classes: readonly IngressClass[]): readonly T[] {
  const names = classes.filter(({ spec }) => spec?.controller === gatewayControllerName).map(({ metadata }) => metadata.name);
  return ingresses.filter((ingress) => names.includes(ingressClassOf(ingress)));
}

/** A TLS entry without hostnames covers those of the rules. */
export function ingressTlsSecrets({
  spec,
}: Ingress): readonly { readonly secretName: string; readonly hosts: readonly string[] }[] {
  const ruleHosts = (spec.rules ?? []).flatMap(({ host }) => host || []);
  return (spec.tls ?? []).flatMap(({ secretName, hosts = ruleHosts }) => (secretName ? { secretName, hosts } : []));
}
