import {
  allowsNamespace,
  gatewayControllerName,
  type Ingress,
  type IngressClass,
  ingressTlsSecrets,
  type KubernetesObject,
  type LabelSelector,
  listenerTlsSecrets,
  type Persisted,
  servedIngresses,
  type TlsListener,
  type TlsSecret,
} from '@flotilla/api';
import { joinKey, keyOf } from '@flotilla/client';
import { type HostClaim, hostClaim, ingressHostClaims, isChallengePath } from '@flotilla/controller-kit';

export const gatewayApiKinds: readonly string[] = ['GatewayClass', 'Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute'];

interface Reference {
  readonly namespace?: string;
  readonly name: string;
}

interface Listener extends TlsListener {
  readonly allowedRoutes?: { readonly namespaces?: { readonly from?: string; readonly selector?: LabelSelector } };
}

interface RouteRule {
  readonly matches?: readonly { readonly path?: { readonly type?: string; readonly value?: string } }[];
}

interface Conditions {
  readonly conditions?: readonly { readonly type: string; readonly status: string; readonly reason?: string }[];
}

/** The fields of all `gatewayApiKinds` that concern hostnames. */
export interface GatewayApiObject extends KubernetesObject {
  readonly spec?: {
    readonly controllerName?: string;
    readonly gatewayClassName?: string;
    readonly parentRef?: Reference;
    readonly listeners?: readonly Listener[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly RouteRule[];
  };
  readonly status?: Conditions & {
    readonly parents?: readonly (Conditions & { readonly controllerName: string; readonly parentRef: Reference })[];
  };
}

export interface RoutingObjects {
  readonly ingresses: readonly Persisted<Ingress>[];
  readonly ingressClasses: readonly IngressClass[];
  readonly gatewayApi: readonly Persisted<GatewayApiObject>[];
  labelsOf(namespace: string): Readonly<Record<string, string>>;
}

/** The hostnames that one object claims, and the TLS Secrets of its own namespace that it names for them. */
export interface HostUse {
  readonly source: Persisted;
  readonly claims: readonly HostClaim[];
  readonly secrets: readonly TlsSecret[];
}

/** Reads the objects that the built-in gateway serves, on any of its addresses. */
export function hostUses(objects: RoutingObjects): readonly HostUse[] {
  return [...ingressUses(objects), ...gatewayApiUses(objects)];
}

function ingressUses({ ingresses, ingressClasses }: RoutingObjects): readonly HostUse[] {
  return servedIngresses(ingresses, ingressClasses).map((source) => ({
    source,
    claims: ingressHostClaims(source),
    secrets: ingressTlsSecrets(source),
  }));
}

function gatewayApiUses({ gatewayApi, labelsOf }: RoutingObjects): readonly HostUse[] {
  const classes = gatewayApi
    .filter(({ kind, spec }) => kind === 'GatewayClass' && spec?.controllerName === gatewayControllerName)
    .map(keyOf);
  const gateways = new Set(
    gatewayApi.filter(({ kind, spec }) => kind === 'Gateway' && classes.includes(spec?.gatewayClassName ?? '')).map(keyOf),
  );
  return gatewayApi.flatMap((source) => {
    const { kind, spec, status, metadata } = source;
    try {
      if (kind === 'Gateway') return gateways.has(keyOf(source)) ? listenerUse(source, labelsOf) : [];
      if (kind !== 'ListenerSet') return isSolver(spec?.rules) ? [] : routeUse(source);
      const parent = joinKey(spec?.parentRef?.namespace ?? metadata.namespace, spec?.parentRef?.name ?? '');
      return gateways.has(parent) && isAttached(status) ? listenerUse(source, labelsOf) : [];
    } catch (error) {
      // The installed CRD may not validate its objects. The gateway reports a malformed one.
      if (error instanceof TypeError) return [];
      throw error;
    }
  });
}

/** A ListenerSet that its Gateway allows is still not accepted while its certificates are missing. */
function isAttached(status: Conditions | undefined): boolean {
  const accepted = status?.conditions?.find(({ type }) => type === 'Accepted');
  return accepted?.status === 'True' || accepted?.reason === 'ListenersNotValid';
}

function listenerUse(source: Persisted<GatewayApiObject>, labelsOf: RoutingObjects['labelsOf']): HostUse {
  const listeners = source.spec?.listeners ?? [];
  const claims = listeners.flatMap((listener) => {
    const gatewayNamespace = source.spec?.parentRef?.namespace;
    const claim = {
      ...hostClaim(source.kind, source, listener.hostname ?? '', 'listener'),
      ...(source.kind === 'ListenerSet' && gatewayNamespace && { gatewayNamespace }),
    };
    const allowed = listener.allowedRoutes?.namespaces ?? {};
    const reservation = { ...claim, admits: (namespace: string) => allowsNamespace(allowed, source, namespace, labelsOf) };
    return listener.tls ? [reservation, { ...claim, use: 'certificate' } as const] : reservation;
  });
  return { source, claims, secrets: listenerTlsSecrets(listeners, source.metadata.namespace) };
}

/** As in the gateway, a route that only solves ACME challenges claims nothing. A rule without matches serves every path. */
function isSolver(rules: readonly RouteRule[] = []): boolean {
  const onlySolves = ({ matches = [] }: RouteRule) =>
    matches.length > 0 && matches.every(({ path }) => path?.type === 'Exact' && isChallengePath(path.value));
  return rules.length > 0 && rules.every(onlySolves);
}

/** A route's hostnames count for the namespaces of its parents, because those terminate its TLS. */
function routeUse(source: Persisted<GatewayApiObject>): HostUse {
  const parents = (source.status?.parents ?? []).filter((one) => one.controllerName === gatewayControllerName && isAttached(one));
  const claims = (source.spec?.hostnames ?? [])
    .map((host) => hostClaim(source.kind, source, host, 'rules'))
    .flatMap((claim) => parents.map(({ parentRef }) => ({ ...claim, namespace: parentRef.namespace ?? claim.namespace })));
  return { source, claims, secrets: [] };
}
