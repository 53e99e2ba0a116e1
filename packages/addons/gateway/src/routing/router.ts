import type { IncomingMessage } from 'node:http';
import { requestUrl } from '@flotilla/process';
import type { Backend } from '../forward/backend.js';
import { type Change, changedPath, queryOf } from '../forward/change.js';
import { hopsOf, hostOf } from '../forward/headers.js';
import { LocalReply } from '../forward/local-reply.js';
import { hopsMax } from '../limits.js';
import type { Backends } from './backends.js';
import { decodePath } from './paths.js';
import { Asked } from './request-match.js';
import { resolveBackend } from './resolve-backend.js';
import type { Destination, Entry, Rule } from './rule.js';
import type { RoutingTable } from './table.js';

/** The matched rule, with the request's normalized and decoded paths. */
export interface Found {
  readonly rule: Rule;
  readonly path: string;
  readonly decodedPath: string;
}

/** The backend for a request, and the changes to apply when forwarding it. */
export interface ForwardTarget {
  readonly backend: Backend;
  /** The rewritten path and query; undefined to keep the client's. */
  readonly url: string | undefined;
  readonly change: Change | undefined;
}

/** Fast path: matches paths without dot segments, escapes or repeated slashes. */
const plainPath = /^(?:\/[\w~-][\w.~-]*)*\/?(?=\?|$)/;

function pathsOf(request: IncomingMessage): Omit<Found, 'rule'> {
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

/** Matches requests to rules and resolves their backends. */
export class Router {
  readonly #table: (entryId: string) => RoutingTable;
  readonly #backends: Pick<Backends, 'find'>;

  constructor(table: (entryId: string) => RoutingTable, backends: Pick<Backends, 'find'>) {
    this.#table = table;
    this.#backends = backends;
  }

  /** @throws LocalReply */
  find(request: IncomingMessage, entry: Entry): Found {
    if (hopsOf(request) >= hopsMax)
      throw new LocalReply(508, 'routing loop detected: the request has passed through the gateway too many times');
    if (request.url?.startsWith('/') !== true) toOriginForm(request);
    const host = hostOf(request)
      .replace(/\.?(?::\d*)?$/, '')
      .toLowerCase();
    const { path, decodedPath } = pathsOf(request);
    const rule = this.#table(entry.id).find(new Asked(host, path, request, decodedPath));
    if (rule === undefined) throw new LocalReply(404, 'no Ingress or HTTPRoute matches this host and path');
    return { rule, path, decodedPath };
  }

  /**
   * Picks and resolves the rule's next backend by weight.
   * @throws LocalReply
   */
  next({ rule, path, decodedPath }: Found, request: IncomingMessage): ForwardTarget {
    const { action } = rule;
    const destination = action.choose();
    if (destination === undefined) throw new LocalReply(action.missingCode, 'the rule for this request has no backends');
    const way = this.forwardTargetOf(destination, action.missingCode, path, request);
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
}
