import type { IncomingMessage } from 'node:http';
import { requestUrl } from '@flotilla/process';
import type { ClientAuth } from './access/client-certificates.js';
import type { AuthTarget, ExternalAuth } from './access/external-auth.js';
import type { Configuration } from './configuration.js';
import { type Backend, tlsOf } from './forward/backend.js';
import { changedPath, type HttpRewrite, queryOf } from './forward/change.js';
import { hopsOf, hostOf } from './forward/headers.js';
import { LocalReply } from './forward/local-reply.js';
import { decodePath, literalPrefix } from './forward/paths.js';
import { checkListenerConnection } from './gateway-api/connection-checks.js';
import { hopsMax, hostnameMax } from './limits.js';
import type { Backends } from './routing/backends.js';
import { withCanary } from './routing/canary.js';
import { MatchableRequest } from './routing/request-match.js';
import { resolveBackend } from './routing/resolve-backend.js';
import type { Destination, EntryPoint, Rule } from './routing/rule.js';

/** The matched rule, with the request's normalized and decoded paths. */
export interface MatchedRule {
  readonly rule: Rule;
  readonly path: string;
  readonly decodedPath: string;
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

/** Fast path: matches paths without dot segments, escapes or repeated slashes. */
const plainPath = /^(?:\/[\w~-][\w.~-]*)*\/?(?=\?|$)/;

function pathsOf(request: IncomingMessage): Pick<MatchedRule, 'path' | 'decodedPath'> {
  const { url = '/' } = request;
  const [plain = ''] = plainPath.exec(url) ?? [];
  if (plain !== '') return { path: plain, decodedPath: plain };
  return { path: requestUrl(request).pathname, decodedPath: decodePath(url.replace(/[?#].*/s, '')) };
}

/**
 * Turns `GET http://host/path` into a path and a Host header (RFC 9112, 3.2.2), so that the pod
 * sees what was routed.
 * @throws LocalReply
 */
function toOriginForm(request: IncomingMessage): void {
  const [, host, rest] = /^https?:\/\/([^/?#@]+)(?:\/|(?=\?|$))(.*)$/is.exec(request.url ?? '') ?? [];
  if (host === undefined) throw new LocalReply(400, 'the request target must be a path or an HTTP URL');
  request.headers.host = host;
  request.url = `/${rest}`;
}

/** A catch-all rule is likely to respond with 200 to anything. */
function mayAuthenticate(rule: Rule | undefined): boolean {
  if (rule === undefined || rule.action.access?.externalAuth !== undefined) return false;
  return (rule.isPath === undefined ? rule.path : literalPrefix(rule.path)).length > 1;
}

/** Matches requests to rules and resolves their backends. */
export class Router {
  readonly #rules: Pick<Configuration, 'match' | 'matchIn' | 'hostClientAuth' | 'plan'>;
  readonly #backends: Backends;

  constructor(rules: Pick<Configuration, 'match' | 'matchIn' | 'hostClientAuth' | 'plan'>, backends: Backends) {
    this.#rules = rules;
    this.#backends = backends;
  }

  /** @throws LocalReply */
  find(request: IncomingMessage, entry: EntryPoint): MatchedRule {
    if (hopsOf(request) >= hopsMax)
      throw new LocalReply(508, 'routing loop detected: the request has passed through the gateway too many times');
    if (request.url?.startsWith('/') !== true) toOriginForm(request);
    const host = hostOf(request)
      .replace(/\.?(?::\d*)?$/, '')
      .toLowerCase();
    if (host.length > hostnameMax) throw new LocalReply(400, `the host is longer than ${hostnameMax} characters`);
    if (entry.scheme === 'https') checkListenerConnection(this.#rules.plan.ports, entry.id, host, request);
    const { path, decodedPath } = pathsOf(request);
    const rule = this.#rules.match(entry.id, new MatchableRequest(host, path, request, decodedPath));
    if (rule === undefined) throw new LocalReply(404, 'no Ingress or HTTPRoute matches this host and path');
    return { rule, path, decodedPath, host, entry, clientAuth: this.#rules.hostClientAuth(entry.id, host) };
  }

  /**
   * Locates the authentication service for a request. One on the request's own host is found in the routing table, without DNS.
   * @returns also the rule of such a service, whose restrictions the caller must check
   * @throws LocalReply
   */
  authTarget(auth: ExternalAuth, found: MatchedRule, request: IncomingMessage): AuthTarget & { readonly rule?: Rule } {
    const url = auth.path(request);
    const { origin } = auth;
    if (origin !== undefined && origin.host !== found.host) {
      const backend = this.#backends.findOrigin(origin);
      if (typeof backend === 'string') throw new LocalReply(500, backend);
      return { ...backend, host: origin.host, path: url };
    }
    const path = url.replace(/\?.*/s, '');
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
      path: rule.action.rewrite?.(asked.decodedPath, queryOf(url)) ?? url,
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
    return action.rewrite === undefined ? way : { ...way, url: action.rewrite(decodedPath, queryOf(request.url)) };
  }

  /** @throws LocalReply */
  forwardTargetOf(destination: Destination, missingCode: number, path: string, request: IncomingMessage): ForwardTarget {
    const { namespace, backend, change } = destination;
    const found = resolveBackend(destination, this.#backends);
    if ('reason' in found) throw new LocalReply(missingCode, found.message);
    if (found.endpoints.length === 0)
      throw new LocalReply(503, `service "${namespace}/${backend.service?.name}" has no endpoints`);
    const url = change?.path && `${changedPath(change.path, path)}${queryOf(request.url)}`;
    return { backend: found, url, change };
  }

  readonly #endpointsOf = (destination: Destination): Backend['endpoints'] => {
    const found = resolveBackend(destination, this.#backends);
    return 'reason' in found ? [] : found.endpoints;
  };
}
