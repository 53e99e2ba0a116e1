import type { LookupFunction } from 'node:net';
import type { ConnectionOptions } from 'node:tls';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** The pod's node. Unset for a DNS name, and for an address outside the cluster. */
  readonly node?: string;
  /** Set if `host` is a name. Every connection must use it, because it checks the addresses. */
  readonly lookup?: LookupFunction;
  /** The namespace for which `lookup` checks. Its connections are not shared with others, which may be allowed more. */
  readonly checkedFor?: string;
}

export interface BackendTls {
  /** Identifies the options, so that a connection is reused only with the same ones. */
  readonly key: string;
  readonly options: Omit<ConnectionOptions, 'port'>;
}

/** As in ingress-nginx, the certificates of an Ingress's pods are not verified. */
export const unverifiedTls: BackendTls = { key: 'unverified', options: { rejectUnauthorized: false } };

export function tlsOf({ tls }: Pick<Backend, 'tls'>, options: { readonly isTls?: boolean } | undefined): BackendTls | undefined {
  return tls ?? (options?.isTls === true ? unverifiedTls : undefined);
}

/** An endpoint, and how to connect to it. */
export interface Target {
  readonly endpoint: Endpoint;
  readonly tls: BackendTls | undefined;
}

export function authorityOf({ host, port }: Endpoint): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function originOf({ endpoint, tls }: Target): string {
  return `${tls === undefined ? 'http' : 'https'}://${authorityOf(endpoint)}`;
}

export function poolKeyOf({ endpoint: { host, port, checkedFor = '' }, tls }: Target): string {
  return `${host} ${port} ${checkedFor} ${tls?.key ?? ''}`;
}

/** An endpoint whose host an object names in free text, and the namespace of that object. */
export interface NamedHost {
  /** Describes the object or annotation, for messages. */
  readonly subject: string;
  readonly namespace: string;
  readonly endpoint: Endpoint;
}

/** The ready endpoints of a Service port, and their protocol. */
export interface Backend {
  readonly endpoints: readonly Endpoint[];
  /** Those of them that come from an ExternalName, an `auth-url` or an EndpointSlice of type FQDN. */
  readonly hosts?: readonly NamedHost[];
  /** True if the endpoints use HTTP/2 without TLS, as gRPC servers do; false for HTTP/1.1. */
  readonly isHttp2: boolean;
  /** True for an ExternalName Service, whose target may be outside the cluster. */
  readonly isExternal: boolean;
  readonly portName?: string;
  readonly tls?: BackendTls | undefined;
  /** Why some endpoints are skipped. */
  readonly problem?: string;
  /** Says that the `targetPort` of an ExternalName Service has no effect, unlike in ingress-nginx. */
  readonly ignoredTargetPort?: string;
}
