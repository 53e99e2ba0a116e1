import { gatewayControllerName, type Ingress, type IngressClass, ingressClassOf, type KubernetesObject } from '@flotilla/api';

/** An object that the gateways need to read. */
export interface Reference {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly namespace: string;
  readonly name: string;
}

/** The kinds of the Gateway API that lead to references, with their plurals. */
export const referringKinds = {
  GatewayClass: 'gatewayclasses',
  Gateway: 'gateways',
  ListenerSet: 'listenersets',
  BackendTLSPolicy: 'backendtlspolicies',
  ReferenceGrant: 'referencegrants',
} as const;
type ListOf = (kind: keyof typeof referringKinds) => readonly KubernetesObject[];

export const gatewayApiGroup = 'gateway.networking.k8s.io';
const secretAnnotations = ['auth-secret', 'auth-tls-secret'];

/** The Secrets that Ingresses of the gateway's classes name. An Ingress cannot use those of another namespace. */
export function ingressReferences(ingresses: readonly Ingress[], classes: readonly IngressClass[]): readonly Reference[] {
  const own = new Set(
    classes.filter(({ spec }) => spec.controller === gatewayControllerName).map(({ metadata }) => metadata.name),
  );
  const served = ingresses.filter((ingress) => own.has(ingressClassOf(ingress)));
  return served.flatMap(({ metadata: { namespace = '', annotations = {} }, spec }) => {
    const annotated = secretAnnotations
      .map((name) => annotations[`nginx.ingress.kubernetes.io/${name}`]?.trim())
      .map((text) => (text?.startsWith(`${namespace}/`) ? text.slice(namespace.length + 1) : text));
    const names = [...(spec.tls ?? []).map(({ secretName }) => secretName), ...annotated];
    return names.filter(isName).map((name): Reference => ({ kind: 'Secret', namespace, name }));
  });
}

/** The Secrets and ConfigMaps that Gateways of the gateway's classes use. Those of other namespaces need a ReferenceGrant. */
export function gatewayReferences(list: ListOf): readonly Reference[] {
  const classes = list('GatewayClass').filter(
    (gatewayClass) => valueAt(gatewayClass, 'spec.controllerName') === gatewayControllerName,
  );
  const gateways = list('Gateway').filter((gateway) =>
    classes.some(({ metadata }) => metadata.name === valueAt(gateway, 'spec.gatewayClassName')),
  );
  if (gateways.length === 0) return [];

  const listenerSets = list('ListenerSet').filter((listenerSet) => {
    const name = valueAt(listenerSet, 'spec.parentRef.name');
    const namespace = valueAt(listenerSet, 'spec.parentRef.namespace') ?? listenerSet.metadata.namespace;
    return gateways.some(({ metadata }) => metadata.name === name && metadata.namespace === namespace);
  });

  const grants = list('ReferenceGrant');
  const follow = (objects: readonly KubernetesObject[], kind: Reference['kind'], path: string) =>
    objects.flatMap((from) =>
      valuesAt(from, path).flatMap((ref): readonly Reference[] => {
        const name = valueAt(ref, 'name');
        const namespace = valueAt(ref, 'namespace') ?? from.metadata.namespace;
        const isKind = (valueAt(ref, 'group') ?? '') === '' && (valueAt(ref, 'kind') ?? 'Secret') === kind;
        if (!isKind || !isName(name) || !isName(namespace)) return [];

        const to = { kind, namespace, name };
        const isAllowed = namespace === from.metadata.namespace || grants.some((grant) => allows(grant, from, to));
        return isAllowed ? [to] : [];
      }),
    );

  return [
    ...follow([...gateways, ...listenerSets], 'Secret', 'spec.listeners.tls.certificateRefs'),
    ...follow(gateways, 'Secret', 'spec.tls.backend.clientCertificateRef'),
    ...follow(gateways, 'ConfigMap', 'spec.tls.frontend.default.validation.caCertificateRefs'),
    ...follow(gateways, 'ConfigMap', 'spec.tls.frontend.perPort.tls.validation.caCertificateRefs'),
    ...follow(list('BackendTLSPolicy'), 'ConfigMap', 'spec.validation.caCertificateRefs'),
  ];
}

function allows(grant: KubernetesObject, from: KubernetesObject, to: Reference): boolean {
  const entries = (path: string, group: string, kind: string) =>
    valuesAt(grant, path).filter((entry) => valueAt(entry, 'group') === group && valueAt(entry, 'kind') === kind);
  return (
    grant.metadata.namespace === to.namespace &&
    entries('spec.from', gatewayApiGroup, from.kind).some((entry) => valueAt(entry, 'namespace') === from.metadata.namespace) &&
    entries('spec.to', '', to.kind).some((entry) => (valueAt(entry, 'name') ?? to.name) === to.name)
  );
}

/** An empty name must never reach a Role, where it would match a request for the whole collection. */
function isName(value: unknown): value is string {
  return typeof value === 'string' && /^[a-z0-9][a-z0-9.-]{0,252}$/.test(value);
}

/** The values at a dotted path, through lists. A custom resource may have any shape, because users install the CRDs. */
function valuesAt(root: unknown, path: string): readonly unknown[] {
  let values: readonly unknown[] = [root];
  for (const field of path.split('.'))
    values = values.flatMap((value) => (typeof value === 'object' && value !== null ? (Reflect.get(value, field) ?? []) : []));
  return values;
}

function valueAt(root: unknown, path: string): unknown {
  return valuesAt(root, path)[0];
}
