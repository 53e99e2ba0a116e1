import type { IncomingMessage } from 'node:http';
import { equalJson } from '@flotilla/api';
import type { ClientAuth } from './access/client-certificates.ts';
import type { AuthTarget, ExternalAuth } from './access/external-auth.ts';
import type { Configuration } from './configuration.ts';
import { type Backend, tlsOf } from './forward/backend.ts';
import { changedPath, type HttpRewrite, queryOf } from './forward/change.ts';
import { hopsOf, hostOf } from './forward/headers.ts';
import { LocalReply } from './forward/local-reply.ts';
import { decodePath, decodeWithinSegments, literalPrefix } from './forward/paths.ts';
import { checkRewritten, pathOf } from './forward/request-target.ts';
import { checkListenerConnection } from './gateway-api/connection-checks.ts';
import { hopsMax, hostnameMax } from './limits.ts';
import type { Backends } from './routing/backends.ts';
import { withCanary } from './routing/canary.ts';
import { MatchableRequest } from './routing/request-match.ts';
import { resolveBackend } from './routing/resolve-backend.ts';
import type { Destination, EntryPoint, Rule } from './routing/rule.ts';

/** The matched rule, with the request's normalized and decoded paths. */
export interface MatchedRule {
  readonly rule: Rule;
  readonly path: string;
  readonly decodedPath: string;
  /** The other ways in which a pod may read the path. */
  readonly readings: readonly string[];
  readonly host: string;
  readonly entry: EntryPoint;
  /** What the owner of the host requires on all its paths. */
  readonly clientAuth: ClientAuth | undefined;
}

/** The backend for a request, and the changes to apply when forwarding it. */
export interface ForwardTarget {
  readonly backend: Backend;
  /** The rewritten path and query; undefined to keep the client's. */
  readonly url: string | undefined;
  readonly change: HttpRewrite | undefined;
}

/** Whether two rules check and forward a request alike: they are one rule, or paths of one Ingress to one backend. */
function areAlike(rule: Rule, other: Rule | undefined): boolean {
  if (other?.action === rule.action) return true;
  if (other?.owner.uid !== rule.owner.uid || rule.owner.kind !== 'Ingress' || other.action.access?.isClosed === true)
    return false;
  return equalJson(rule.action.choose()?.backend, other.action.choose()?.backend);
}

/** A catch-all rule is likely to respond with 200 to anything. */
function mayAuthenticate(rule: Rule | undefined): boolean {
  if (rule === undefined || rule.action.access?.externalAuth !== undefined) return false;
  return (rule.isPath === undefined ? rule.path : literalPrefix(rule.path)).length > 1;
}

/** The request's host in lower case, without a port or a trailing dot. */
function hostnameOf(request: IncomingMessage): string {
  return hostOf(request)
    .replace(/\.?(?::\d*)?$/, '')
    .toLowerCase();
}

type Rules = Pick<Configuration, 'routedHost' | 'match' | 'matchIn' | 'hostClientAuth' | 'certificateFor' | 'plan'>;

/** Matches requests to rules and resolves their backends. */
export class Router {
  readonly #rules: Rules;
  readonly #backends: Backends;

  constructor(rules: Rules, backends: Backends) {
    this.#rules = rules;
    this.#backends = backends;
  }

  /**
   * @param readings what `normalizeTarget` has returned for the request
   * @throws LocalReply
   */
  find(request: IncomingMessage, entry: EntryPoint, readings: readonly string[]): MatchedRule {
    if (hopsOf(request) >= hopsMax)
      throw new LocalReply(508, 'routing loop detected: the request has passed through the gateway too many times');
    const host = this.#rules.routedHost(entry.id, hostnameOf(request));
    if (host.length > hostnameMax) throw new LocalReply(400, `the host is longer than ${hostnameMax} characters`);
    if (entry.scheme === 'https') checkListenerConnection(this.#rules.plan.ports, entry.id, host, request);
    const path = pathOf(request.url ?? '/');
    const decodedPath = decodePath(path);
    const asked = new MatchableRequest(host, path, request, decodedPath);
    const rule = this.#rules.match(entry.id, asked);
    if (rule === undefined) throw new LocalReply(404, 'no Ingress or HTTPRoute matches this host and path');
    if (readings.length > 0 && this.#isAmbiguous(rule, entry, asked, readings))
      throw new LocalReply(400, 'the route depends on how a server reads ";", "//" or an escape in this path; remove it');
    return { rule, path, decodedPath, readings, host, entry, clientAuth: this.#rules.hostClientAuth(entry.id, host) };
  }

  /** Whether the request's host has a certificate of its own on this port, rather than the gateway's default one. */
  hasCertificate(request: IncomingMessage, { id }: EntryPoint): boolean {
    const host = hostnameOf(request);
    return host.length <= hostnameMax && this.#rules.certificateFor(id, host) !== undefined;
  }

  /** Whether the pod may take the path for one that another rule guards, as a servlet takes `/admin;x` for `/admin`. */
  #isAmbiguous(rule: Rule, { id }: EntryPoint, asked: MatchableRequest, readings: readonly string[]): boolean {
    const match = (path: string, decodedPath: string) => this.#rules.match(id, asked.withPath(path, decodedPath));
    const literal = match(asked.path, decodeWithinSegments(asked.path));
    if (literal?.action.access !== undefined && !areAlike(rule, literal)) return true;
    // A rule whose own path has such characters has chosen its reading.
    const isLiteral = rule.isPath === undefined && /[;\\]|%(?:2[35ef]|3[bf]|5c|7e)/i.test(rule.path);
    return !isLiteral && readings.some((path) => !areAlike(rule, match(path, decodePath(path))));
  }

  /**
   * Locates the authentication service for a request. One on the request's own host is found in the routing table, without DNS.
   * @param target the path and query that the service is to judge
   * @returns also the rule of such a service, whose restrictions the caller must check
   * @throws LocalReply
   */
  authTarget(
    auth: ExternalAuth,
    found: MatchedRule,
    request: IncomingMessage,
    target: string,
  ): AuthTarget & { readonly rule?: Rule } {
    const url = auth.path(request, target);
    const { origin } = auth;
    if (origin !== undefined && origin.host !== found.host) {
      const backend = this.#backends.findOrigin(found.rule.owner.namespace, origin);
      if (typeof backend === 'string') throw new LocalReply(500, backend);
      return { ...backend, host: origin.host, path: url };
    }

    const path = pathOf(url);
    const asked = new MatchableRequest(
      found.host,
      path,
      { method: auth.method, url, headers: request.headers },
      decodePath(path),
    );

    // The namespace's own route comes first, or another could replace the service by adding a longer path.
    const { id } = found.entry;
    const rule = [this.#rules.matchIn(found.rule.owner.namespace, id, asked), this.#rules.match(id, asked)].find(mayAuthenticate);
    const destination = rule?.action.choose();
    if (rule === undefined || destination === undefined)
      throw new LocalReply(500, 'the path of auth-url needs its own Ingress on this host, without auth-url');

    const { backend, change } = this.forwardTargetOf(destination, 500, path, request);
    return {
      rule,
      endpoints: backend.endpoints,
      tls: tlsOf(backend, rule.action.proxy),
      host: change?.host ?? hostOf(request),
      path: checkRewritten(rule.action.rewrite?.(asked.decodedPath, queryOf(url)) ?? url),
    };
  }

  /**
   * Picks and resolves the rule's next backend by weight.
   * @throws LocalReply
   */
  next({ rule, path, decodedPath }: MatchedRule, request: IncomingMessage): ForwardTarget {
    const { action } = rule;
    const destination = action.choose();
    if (destination === undefined) throw new LocalReply(action.missingCode, 'the rule for this request has no backends');
    const chosen = action.canary === undefined ? destination : withCanary(destination, action, request, this.#endpointsOf);
    const way = this.forwardTargetOf(chosen, action.missingCode, path, request);
    return action.rewrite === undefined
      ? way
      : { ...way, url: checkRewritten(action.rewrite(decodedPath, queryOf(request.url))) };
  }

  /** @throws LocalReply */
  forwardTargetOf(destination: Destination, missingCode: number, path: string, request: IncomingMessage): ForwardTarget {
    const { namespace, backend, change } = destination;
    const found = resolveBackend(destination, this.#backends);
    if ('reason' in found) throw new LocalReply(missingCode, found.message);
    if (found.endpoints.length === 0)
      throw new LocalReply(503, `service "${namespace}/${backend.service?.name}" has no endpoints`);
    const url = change?.path && checkRewritten(`${changedPath(change.path, path)}${queryOf(request.url)}`);
    return { backend: found, url, change };
  }

  readonly #endpointsOf = (destination: Destination): Backend['endpoints'] => {
    const found = resolveBackend(destination, this.#backends);
    return 'reason' in found ? [] : found.endpoints;
  };
}
