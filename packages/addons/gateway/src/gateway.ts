import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock, Logger } from '@flotilla/base';
import { type HeaderList, headerObject } from '@flotilla/http';
import { type AccessDeps, checkClient, checkConnection } from './access/access.ts';
import { AuthClient, type ExternalAuth } from './access/external-auth.ts';
import { claimsHttps } from './access/https-redirects.ts';
import { RateLimits } from './access/rate-limits.ts';
import { AccessRecord } from './access-log.ts';
import type { AcmeChallenges } from './acme-challenges.ts';
import { TrustedProxies } from './connections/outer-proxies.ts';
import { changeHeaders, type HeaderStep, type HttpRewrite, joinRewrites, queryOf } from './forward/change.ts';
import { type ClientLookup, clientAddress, forwardedRequests } from './forward/client-address.ts';
import { Compression } from './forward/compression/compression.ts';
import { Compressors } from './forward/compression/compressors.ts';
import { corsSteps, isPreflight } from './forward/cors.ts';
import type { Dialer } from './forward/dialer.ts';
import { abortResponse, closeAfter, type Exchange, ForwardError, type Transfer } from './forward/exchange.ts';
import { Forwarder } from './forward/forwarder.ts';
import { publicHostOf, schemeOf } from './forward/headers.ts';
import { LocalReply, StaleConnection } from './forward/local-reply.ts';
import { Mirrors } from './forward/mirror.ts';
import { locationOf, type Redirect } from './forward/redirect.ts';
import { normalizeTarget } from './forward/request-target.ts';
import { clearHeaders, writeText } from './forward/write-head.ts';
import type { MatchedRule, Router } from './router.ts';
import type { EntryPoint } from './routing/rule.ts';
import type { SettingValues } from './settings.ts';
import type { Traffic } from './traffic/traffic.ts';

export interface GatewayDeps extends AccessDeps {
  readonly dialer: Dialer;
  readonly router: Router;
  readonly challenges: AcmeChallenges;
  readonly settings: { readonly values: SettingValues };
  readonly clients: ClientLookup;
  readonly traffic: Pick<Traffic, 'record'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Handles each request according to its rule: access checks, then a CORS preflight response, a redirect or forwarding. */
export class Gateway {
  readonly #deps: GatewayDeps;
  readonly #forwarder: Forwarder;
  readonly #compressors: Compressors;
  readonly #mirrors: Mirrors;
  readonly #authClient: AuthClient;
  readonly #rateLimits: RateLimits;
  readonly #proxies: TrustedProxies;

  constructor(deps: GatewayDeps) {
    this.#deps = deps;
    this.#forwarder = new Forwarder(deps.clock, deps.dialer);
    this.#compressors = new Compressors(deps.clock, deps.log);
    this.#mirrors = new Mirrors(deps.dialer);
    this.#authClient = new AuthClient(deps.dialer);
    this.#rateLimits = new RateLimits(deps.clock);
    this.#proxies = new TrustedProxies(deps);
  }

  /** Prepares a new connection, before anything else reads from it. Never rejects. */
  accept(socket: Socket): Promise<void> {
    return this.#proxies.readHeader(socket);
  }

  /** Routes one request and sends its response. Never rejects. */
  async serve(exchange: Exchange, entry: EntryPoint): Promise<void> {
    const { request, response } = exchange;
    const { router, clients, settings, clock, log } = this.#deps;
    const startMs = clock.monotonicMs();
    const transfer: Transfer = { responseBytes: 0 };
    let record: AccessRecord | undefined;
    let found: MatchedRule | undefined;
    let hsts: HttpRewrite | undefined;
    let cors: readonly HeaderStep[] | undefined;
    let release: (() => void) | undefined;
    let failure: string | undefined;
    let thrown: unknown;

    try {
      const lookup = clients.resolve(request);
      if (lookup !== undefined) await lookup;
      // Read first, because the headers of a proxy that is not trusted are removed.
      const mayRedirect = settings.values.sslRedirect !== false && !claimsHttps(request);
      this.#proxies.readForwarded(request);
      hsts = this.#hstsFor(request, entry);
      if (settings.values.accessLog === true) record = new AccessRecord(exchange, clock);
      const readings = normalizeTarget(request);
      const challenge = this.#deps.challenges.lookUp(request);
      const keyAuthorization = challenge && (await challenge);
      if (keyAuthorization !== undefined) throw new LocalReply(200, keyAuthorization);
      found = router.find(request, entry, readings);
      const { action } = found.rule;
      const { access = found.clientAuth && {} } = action;
      cors = action.cors && corsSteps(action.cors, request);
      if (mayRedirect) this.#deps.httpsRedirects.checkDefault(request, found.rule, found.host);
      const identity = access && checkConnection(access, found.clientAuth, request, this.#deps);
      release = access?.limits && this.#rateLimits.admit(access.limits, clientAddress(request));
      // Browsers send no credentials in a preflight request.
      if (cors !== undefined && isPreflight(request)) response.writeHead(204, ownHeaders([], hsts, cors)).end();
      else {
        const granted = identity && (await this.#authenticate(request, found, identity));
        const change = joinRewrites(granted, cors && { request: [], response: cors });
        const redirect = redirectOf(request, found);
        if (redirect === undefined) await this.#forward(exchange, found, { hsts, added: change }, transfer);
        else response.writeHead(redirect.code, ownHeaders(['location', redirect.location], hsts, change?.response)).end();
      }
    } catch (error) {
      thrown = error;
      failure = this.#fail(exchange, error, ownHeaders([], hsts, cors));
    }

    if (release !== undefined && response.statusCode === 101 && !request.socket.destroyed) request.socket.once('close', release);
    else release?.();
    const seconds = ((transfer.respondedMs ?? clock.monotonicMs()) - startMs) / 1_000;
    this.#deps.traffic.record(found?.rule.owner, exchange, seconds, transfer, thrown);
    if (found?.rule.action.isLogged !== false) record?.write(log, found?.rule.owner, transfer, failure);
  }

  close(): void {
    this.#forwarder.close();
    this.#mirrors.close();
    this.#authClient.close();
    this.#deps.clients.close();
  }

  #hstsFor(request: IncomingMessage, entry: EntryPoint): HttpRewrite | undefined {
    const { hsts } = this.#deps.settings.values;
    if (hsts === undefined || schemeOf(request) !== 'https') return undefined;
    // Behind a trusted proxy, the browser sees the proxy's certificate.
    const isProxied = forwardedRequests.get(request)?.scheme !== undefined;
    return isProxied || this.#deps.router.hasCertificate(request, entry) ? { request: [], response: [hsts] } : undefined;
  }

  /** @throws LocalReply */
  async #authenticate(
    request: IncomingMessage,
    found: MatchedRule,
    identity: readonly HeaderStep[],
  ): Promise<HttpRewrite | undefined> {
    const verify = async (auth: ExternalAuth, url = request.url ?? '/'): Promise<HttpRewrite> => {
      const target = this.#deps.router.authTarget(auth, found, request, url);
      const access = target.rule?.action.access;
      if (access !== undefined) {
        checkConnection(access, undefined, request, this.#deps);
        await checkClient(access, request, this.#deps, verify);
      }
      return this.#authClient.verify(auth, target, request, url, identity);
    };
    // The service may exempt paths, and only the pod knows which reading of this one counts. So it has to admit them all.
    const verifyExternally = async (auth: ExternalAuth): Promise<HttpRewrite> => {
      for (const path of found.readings) await verify(auth, `${path}${queryOf(request.url)}`);
      return verify(auth);
    };
    const granted = await checkClient(found.rule.action.access ?? {}, request, this.#deps, verifyExternally);
    return identity.length === 0 ? granted : joinRewrites({ request: identity, response: [] }, granted);
  }

  #forward(
    { request, response, isUpgrade = false }: Exchange,
    found: MatchedRule,
    { hsts, added }: Readonly<Record<'hsts' | 'added', HttpRewrite | undefined>>,
    transfer: Transfer,
  ): Promise<void> {
    const { mirrors, timeoutMs, affinity, proxy: options, compression: choice = 'off' } = found.rule.action;
    const { backend, url, change: own } = this.#deps.router.next(found, request);
    if (mirrors !== undefined && !isUpgrade) this.#copy(request, found);
    // HSTS replaces the pod's header, and a route's filter may change it in turn.
    const change = joinRewrites(joinRewrites(hsts, own), added);
    const { namespace } = found.rule.owner;
    const compression =
      choice === 'off' || isUpgrade ? undefined : new Compression(request, choice, this.#compressors, namespace);
    const isTimed = timeoutMs !== undefined;
    const exchange = { request, response, isUpgrade, url, change, options, affinity, compression, transfer, isTimed };
    const forwarded = this.#forwarder.forward(exchange, backend);
    return timeoutMs === undefined || timeoutMs === 0 ? forwarded : this.#inTime(forwarded, timeoutMs);
  }

  #copy(request: IncomingMessage, { rule, path }: MatchedRule): void {
    const { mirrors = [], missingCode } = rule.action;
    for (const { destination, isDue } of mirrors) {
      if (!isDue()) continue;
      try {
        const { backend, url, change } = this.#deps.router.forwardTargetOf(destination, missingCode, path, request);
        this.#mirrors.copy({ request, url, change }, backend);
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

  /** @returns the error message */
  #fail(exchange: Exchange, error: unknown, added: HeaderList): string {
    const { request, response } = exchange;
    const { code, message } = this.#failureOf(request, error);
    if (response.headersSent) {
      abortResponse(exchange);
      return message;
    }

    clearHeaders(response);
    if (error instanceof StaleConnection || exchange.isUpgrade === true) closeAfter(exchange);
    const headers = { ...(error instanceof LocalReply && error.headers), ...headerObject(added) };
    writeText(response, code, headers, `${message}\n`);
    request.resume();
    return message;
  }

  #failureOf({ url }: IncomingMessage, error: unknown): { readonly code: number; readonly message: string } {
    if (error instanceof LocalReply || error instanceof ForwardError) return error;
    this.#deps.log.error({ err: error, url }, 'request failed');
    return { code: 500, message: 'internal error in the gateway; see its log' };
  }
}

/** The headers of a response that the gateway sends itself. */
function ownHeaders(list: HeaderList, hsts: HttpRewrite | undefined, steps: readonly HeaderStep[] | undefined): HeaderList {
  return changeHeaders(changeHeaders(list, hsts?.response), steps);
}

function redirectOf(
  request: IncomingMessage,
  found: MatchedRule,
): { readonly code: number; readonly location: string } | undefined {
  const { redirect, redirectFor } = found.rule.action;
  return redirect === undefined
    ? redirectFor?.(request)
    : { code: redirect.code, location: locationFor(request, found, redirect) };
}

function locationFor(request: IncomingMessage, { path, entry: { port } }: MatchedRule, redirect: Redirect): string {
  // A redirect that names only another host keeps the listener's port.
  const keepsPort = redirect.host !== undefined && redirect.scheme === undefined;
  return locationOf(keepsPort ? { port, ...redirect } : redirect, {
    scheme: schemeOf(request),
    host: publicHostOf(request),
    path,
    query: queryOf(request.url),
  });
}
