import type { IncomingMessage } from 'node:http';
import type { IngressBackend, Persisted } from '@flotilla/api';
import type { Access } from '../access/access.ts';
import type { Affinity } from '../forward/affinity.ts';
import type { BackendTls } from '../forward/backend.ts';
import type { HttpRewrite } from '../forward/change.ts';
import type { CompressionChoice } from '../forward/compression/choice.ts';
import type { Cors } from '../forward/cors.ts';
import type { ProxyOptions } from '../forward/exchange.ts';
import type { Redirect } from '../forward/redirect.ts';
import type { MatchBudget, RequestMatch } from './request-match.ts';

/** A port on which requests arrive. Each has its own routing table and certificates. */
export interface EntryPoint {
  /** Identifies the listening port. The two ports that all Ingresses share have the IDs `http` and `https`. */
  readonly id: string;
  readonly scheme: 'http' | 'https';
  /** The port in the Gateway's listener. */
  readonly port: number;
}

/** The HTTP and HTTPS ports that serve all Ingresses, and the Gateways that share their address. */
export const sharedEntries = {
  http: { id: 'http', scheme: 'http', port: 80 },
  https: { id: 'https', scheme: 'https', port: 443 },
} as const;

export function isSharedEntry(id: string): boolean {
  return id === sharedEntries.http.id || id === sharedEntries.https.id;
}

/** The Ingress or route that defines a rule. */
export interface Owner {
  readonly kind: 'Ingress' | 'HTTPRoute' | 'GRPCRoute';
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** A sort key for conflicts, where the lowest wins: creation time, then namespace and name. */
  readonly age: string;
}

/** Why a backend cannot be used, with the reason for the `ResolvedRefs` condition. */
export interface UnresolvedBackend {
  readonly reason: string;
  readonly message: string;
}

/** A backend reference. Its endpoints are looked up per request. */
export interface Destination {
  readonly namespace: string;
  readonly backend: IngressBackend;
  /** Set if the reference or its rule is invalid or not permitted. */
  readonly refusal?: UnresolvedBackend;
  /** If true, an ExternalName Service is rejected as the backend, because it could be used to bypass ReferenceGrants. */
  readonly isInternal?: boolean;
  /** The protocol of the Service port, if it is not TCP. */
  readonly protocol?: 'UDP';
  /** Returns the TLS settings that a BackendTLSPolicy requires for a Service port, or why they are invalid. */
  readonly tlsFor?: ((portName: string) => BackendTls | UnresolvedBackend | undefined) | undefined;
  /** Changes to requests to this backend and to their responses. */
  readonly change?: HttpRewrite;
}

export interface Mirror {
  readonly destination: Destination;
  /** Whether to mirror the current request. Each call advances the sampling. */
  isDue(): boolean;
}

/** How the requests that match a rule are handled. */
export interface Action {
  /**
   * Picks the next backend by weight.
   * @returns undefined if the rule has no backends
   */
  choose(): Destination | undefined;
  /** The status code for an unresolvable backend. One without endpoints always gives 503. */
  readonly missingCode: 500 | 503;
  /** If set, requests are redirected instead of forwarded. */
  readonly redirect?: Redirect;
  /** Returns the redirect that the annotations of an Ingress prescribe for a request. */
  readonly redirectFor?: ((request: IncomingMessage) => { readonly code: number; readonly location: string }) | undefined;
  /**
   * Set if requests are redirected once their host has its own certificate.
   * `listsHost` says whether the `spec.tls` of the rule's Ingress has the host.
   */
  readonly httpsRedirect?: { readonly listsHost: boolean } | undefined;
  readonly affinity?: Affinity | undefined;
  /** The rule of a canary Ingress that takes some of the requests. */
  readonly canary?: Rule;
  /** False to omit the requests from the access log. */
  readonly isLogged?: boolean | undefined;
  readonly access?: Access | undefined;
  readonly proxy?: ProxyOptions;
  /** Nothing is compressed without it. */
  readonly compression?: CompressionChoice;
  /**
   * Rewrites the request URL.
   * @param query the client's query string, including the `?`
   * @returns the path and query for the backend
   */
  readonly rewrite?: (decodedPath: string, query: string) => string;
  readonly cors?: Cors | undefined;
  readonly mirrors?: readonly Mirror[];
  /** The timeout for the whole response; 0 disables it. */
  readonly timeoutMs?: number;
}

/** A routing rule compiled from an Ingress or route: match conditions and an action. */
export interface Rule {
  readonly owner: Owner;
  /** `foo.example.com`, `*.example.com`, or '' for every host. In lower case. */
  readonly host: string;
  /** Further restricts the hosts that `host` matches. */
  readonly isForHost?: (host: string) => boolean;
  /** `rest` matches what no other rule does. A `Prefix` path has no trailing slash. */
  readonly pathType: 'Exact' | 'Pattern' | 'Prefix' | 'rest';
  readonly path: string;
  /**
   * A custom path matcher. If set, it is used instead of comparing with `path`, and `pathType` only
   * determines precedence.
   */
  readonly isPath?: (path: string, budget?: MatchBudget) => boolean;
  /** Method, header and query parameter conditions. */
  readonly match?: RequestMatch;
  /** Marks a default backend, which is not reported as a conflict when it is shadowed. */
  readonly isLeftover?: boolean;
  /**
   * The `EntryPoint.id` of the listening port that the rule applies to; undefined for both the HTTP and HTTPS
   * ports of Ingresses.
   */
  readonly server?: string;
  /** For a route, the namespace of the Gateway that admitted it. */
  readonly gatewayNamespace?: string | undefined;
  /** If set, the rule only diverts requests from the main rule with the same `declaredPath`. */
  readonly canary?: Canary | undefined;
  /** The path as the Ingress has it. */
  readonly declaredPath?: string;
  /** If true, the rule's backend is to get the TLS connections of the whole host. */
  readonly isPassthrough?: boolean;
  readonly action: Action;
}

export function ownerOf(kind: Owner['kind'], { metadata }: Persisted): Owner {
  const { namespace = '', name, uid, creationTimestamp } = metadata;
  return { kind, namespace, name, uid, age: `${creationTimestamp} ${namespace}/${name}` };
}

/** Selects the requests that a canary Ingress takes from the main Ingress of the same host and path. */
export interface Canary {
  /** In lower case. */
  readonly header: string | undefined;
  /** If unset, the header's values are `always` and `never`, like the cookie's. */
  readonly isHeaderValue: ((value: string) => boolean) | undefined;
  readonly cookie: string | undefined;
  /** Of the remaining requests, from 0 to 1. */
  readonly share: number;
  /** Whether the current request is in that share. */
  isDue(): boolean | undefined;
}
