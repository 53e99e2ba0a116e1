import type { IncomingMessage } from 'node:http';
import type { Clock, Logger } from '@flotilla/base';
import { type AccessDeps, checkAccess } from './access/access.js';
import { changeHeaders, type HeaderStep, joinChanges, queryOf } from './forward/change.js';
import type { ClientLookup } from './forward/client-address.js';
import { corsSteps, isPreflight } from './forward/cors.js';
import { cutOff, type Exchange, ForwardError } from './forward/exchange.js';
import { Forwarder } from './forward/forwarder.js';
import { hostOf, schemeOf } from './forward/headers.js';
import { LocalReply } from './forward/local-reply.js';
import { Mirrors } from './forward/mirror.js';
import { locationOf, type Redirect } from './forward/redirect.js';
import type { Found, Router } from './routing/router.js';
import type { Entry, Owner } from './routing/rule.js';

export interface GatewayDeps extends AccessDeps {
  readonly router: Router;
  readonly clients: ClientLookup;
  /**
   * Records the status code of each request.
   * @param owner undefined if no rule matched
   */
  counted(owner: Owner | undefined, code: number): void;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Handles each request according to its rule: access checks, then a CORS preflight response, a redirect or forwarding. */
export class Gateway {
  readonly #deps: GatewayDeps;
  readonly #forwarder: Forwarder;
  readonly #mirrors = new Mirrors();

  constructor(deps: GatewayDeps) {
    this.#deps = deps;
    this.#forwarder = new Forwarder(deps.clock);
  }

  /** Routes one request and sends its response. Never rejects. */
  async serve(exchange: Exchange, entry: Entry): Promise<void> {
    const { request, response } = exchange;
    let owner: Owner | undefined;
    try {
      const found = this.#deps.router.find(request, entry);
      owner = found.rule.owner;
      const { redirect, cors, access } = found.rule.action;
      const lookup = this.#deps.clients.resolve(request);
      if (lookup !== undefined) await lookup;
      if (access !== undefined) await checkAccess(access, request, found.decodedPath, this.#deps);
      const steps = cors && corsSteps(cors, request);
      if (steps !== undefined && isPreflight(request)) response.writeHead(204, changeHeaders([], steps)).end();
      else if (redirect === undefined) await this.#forward(exchange, found, steps);
      else {
        const location = locationFor(request, found, redirect, entry);
        response.writeHead(redirect.code, changeHeaders(['location', location], steps)).end();
      }
    } catch (error) {
      this.#fail(exchange, error);
    }
    this.#deps.counted(owner, response.statusCode);
  }

  close(): void {
    this.#forwarder.close();
    this.#mirrors.close();
    this.#deps.clients.close();
  }

  async #forward({ request, response, isUpgrade = false }: Exchange, found: Found, steps?: readonly HeaderStep[]): Promise<void> {
    const { mirrors, timeoutMs, proxy: options } = found.rule.action;
    const { backend, url, change: own } = this.#deps.router.next(found, request);
    if (mirrors !== undefined && !isUpgrade) this.#copy(request, found);
    const change = steps === undefined ? own : joinChanges(own, { request: [], response: steps });
    const exchange = { request, response, isUpgrade, url, change, options, isTimed: timeoutMs !== undefined };
    const forwarded = this.#forwarder.forward(exchange, backend);
    await (timeoutMs === undefined || timeoutMs === 0 ? forwarded : this.#inTime(forwarded, timeoutMs));
  }

  #copy(request: IncomingMessage, { rule, path }: Found): void {
    const { mirrors = [], missingCode } = rule.action;
    for (const { destination, isDue } of mirrors) {
      if (!isDue()) continue;
      try {
        const { backend, url, change } = this.#deps.router.forwardTargetOf(destination, missingCode, path, request);
        this.#mirrors.copy({ request, url, change }, backend.endpoints);
      } catch (error) {
        if (!(error instanceof LocalReply)) throw error; // an unavailable mirror does not affect the client
      }
    }
  }

  /**
   * Applies the route's timeout. Forwarding stops when the error response is sent.
   * @throws ForwardError
   */
  #inTime(forwarded: Promise<void>, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const late = () => reject(new ForwardError(504, 'the request exceeded the timeout of the route'));
      const cancel = this.#deps.clock.after(timeoutMs, late);
      forwarded.then(resolve, reject).finally(cancel);
    });
  }

  #fail(exchange: Exchange, error: unknown): void {
    const { request, response } = exchange;
    const { code, message } = this.#failureOf(request, error);
    if (response.headersSent) {
      cutOff(exchange);
      return;
    }
    // Remove any headers that a failed attempt to proxy the request has set.
    for (const name of response.getHeaderNames()) if (!name.startsWith(':')) response.removeHeader(name);
    const headers = { 'content-type': 'text/plain; charset=utf-8', ...(error instanceof LocalReply && error.headers) };
    // Set the status explicitly for the metrics, because `writeHead` does nothing on a closed HTTP/2 stream.
    response.statusCode = code;
    response.writeHead(code, headers);
    response.end(`${message}\n`);
    request.resume();
  }

  #failureOf({ url }: IncomingMessage, error: unknown): { readonly code: number; readonly message: string } {
    if (error instanceof LocalReply || error instanceof ForwardError) return error;
    this.#deps.log.error({ err: error, url }, 'request failed');
    return { code: 500, message: 'internal error in the gateway; see its log' };
  }
}

function locationFor(request: IncomingMessage, { path }: Found, redirect: Redirect, { port }: Entry): string {
  // A redirect that names only another host keeps the listener's port.
  const keepsPort = redirect.host !== undefined && redirect.scheme === undefined;
  return locationOf(keepsPort ? { port, ...redirect } : redirect, {
    scheme: schemeOf(request),
    host: hostOf(request),
    path,
    query: queryOf(request.url),
  });
}
