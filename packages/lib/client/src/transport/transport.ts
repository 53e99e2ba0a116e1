import { setMaxListeners } from 'node:events';
import type { Agent as NodeAgent } from 'node:http';
import type { ClientHttp2Stream } from 'node:http2';
import { jsonText } from '@flotilla/api';
import type { Clock, Logger, Random } from '@flotilla/base';
import { hasCode, randomInt, sleep } from '@flotilla/base';
import { unlessAborted, type Wire } from '@flotilla/http';
import { ConnectionPool, type DialOptions, dial, type ExecCredential, ExecPlugin, nodeAgent } from '@flotilla/http/dial';
import { type ConnectionConfig, loadKubeconfig, type RequestHeaders, sameConnection } from '../kubeconfig.ts';
import {
  commandResponseMsMin,
  connectionsMax,
  keepAliveMs,
  kubeconfigAgeMsMax,
  pingSuspectMs,
  responseTimeoutMs,
  retryAfterAttemptsMax,
  tcpKeepAliveMs,
} from '../limits.ts';
import { ConnectionError, mayHaveBeenSent, SilentApiError } from './connection-error.ts';
import { dialOptionsOf } from './dial-options.ts';
import type { Query, RawRequest, RawResponse } from './raw-request.ts';
import { Reachability } from './reachability.ts';
import { SharedConnections } from './shared-connections.ts';
import { WireClient } from './wire-client.ts';

/** One request to one server. */
export interface Attempt {
  readonly method: RawRequest['method'];
  /** The host and port. */
  readonly host: string;
  /** The HTTP status, or undefined if there was no response. */
  readonly code: number | undefined;
  /** The time until the response headers arrived or the attempt failed. */
  readonly seconds: number;
}

export interface TransportOptions {
  readonly connection: ConnectionConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly userAgent?: string | undefined;
  readonly onAttempt?: ((attempt: Attempt) => void) | undefined;
  /** Returns additional headers when a request is sent. */
  readonly moreHeaders?: ((method: string) => Readonly<Record<string, string>>) | undefined;
  readonly wire?: Wire | undefined;
  readonly commandTimeoutMs?: number | undefined;
}

/**
 * Sends requests over keep-alive connections to one API server, and fails over to the next when it
 * fails. Reads are retried on every server. A write is retried only if no server can have received
 * it. A changed kubeconfig is reloaded without failing any request.
 */
export class Transport {
  readonly reachability: Reachability;
  /** Set if requests reach the API server through in-process calls instead of the network. */
  readonly wire: WireClient | undefined;
  readonly #options: TransportOptions;
  #connection: ConnectionConfig;
  #readAtMs: number;
  #plugin: ExecPlugin | undefined;
  /** The plugin's latest credential. */
  #credential: ExecCredential | undefined;
  #dialOptions: DialOptions;
  #pool: ConnectionPool;
  /** The pool for followed logs, each of which occupies a connection. */
  #streams: ConnectionPool;
  #watches: SharedConnections;
  #current: number;
  #isClosed = false;

  constructor(options: TransportOptions) {
    if (options.connection.servers.length === 0) throw new RangeError('Transport: at least one server is needed');
    this.#options = options;
    this.wire = options.wire && new WireClient(options.wire);
    this.reachability = new Reachability(options.clock, options.log);
    this.#connection = options.connection;
    this.#readAtMs = options.clock.monotonicMs();
    this.#plugin = options.connection.exec && new ExecPlugin(options.connection.exec, options.clock);
    this.#dialOptions = dialOptionsOf(options.connection);
    this.#pool = this.#openPool(connectionsMax);
    this.#streams = this.#openPool();
    this.#watches = this.#openWatches();
    this.#current = randomInt(options.random, 0, options.connection.servers.length);
  }

  /**
   * Reloads the kubeconfig and runs its credential plugin, if they are due. Call it before each request and watch.
   * @throws ConnectionError if the plugin fails; the signal's reason when it aborts
   */
  async refresh(signal?: AbortSignal): Promise<void> {
    const { source } = this.#connection;
    if (source !== undefined && this.#options.clock.monotonicMs() - this.#readAtMs >= kubeconfigAgeMsMax)
      await this.#reload(source);
    if (this.#plugin === undefined) return;
    const running = this.#plugin.credential().catch((error: unknown) => {
      throw new ConnectionError(this.server, false, error);
    });
    const before = this.#credential;
    this.#credential = await (signal === undefined ? running : unlessAborted(running, signal));
    if (this.#credential.cert !== before?.cert) this.#reconnect();
  }

  get connection(): ConnectionConfig {
    return this.#connection;
  }

  /** For connections of a caller's own. The object is replaced whenever the servers or the credentials change. */
  get dialOptions(): DialOptions {
    return this.#dialOptions;
  }

  /** Reports a 401 response, so that the next request reloads the kubeconfig and runs the credential plugin again. */
  unauthorized(credential = this.#credential): void {
    this.#readAtMs = Number.NEGATIVE_INFINITY;
    this.#plugin?.rejected(credential);
  }

  async #reload(source: NonNullable<ConnectionConfig['source']>): Promise<void> {
    const { clock, log } = this.#options;
    this.#readAtMs = clock.monotonicMs();
    try {
      const { path, ...options } = source;
      const next = await loadKubeconfig(path, options);
      if (sameConnection(next, this.#connection)) return;
      this.#connection = next;
    } catch (error) {
      log.warn({ err: error, path: source.path }, 'failed to reload the kubeconfig; keeping the previous credentials');
      return;
    }
    this.#plugin = this.#connection.exec && new ExecPlugin(this.#connection.exec, clock);
    this.#credential = undefined;
    this.#reconnect();
    log.info({ path: source.path }, 'kubeconfig reloaded');
  }

  /** Uses the current settings for new requests, and lets those in flight finish. */
  #reconnect(): void {
    if (this.#isClosed) return;
    const before = [this.#pool, this.#streams];
    this.#dialOptions = dialOptionsOf({ ...this.#connection, ...this.#credential });
    this.#pool = this.#openPool(connectionsMax);
    this.#streams = this.#openPool();
    for (const pool of before) pool.close();
    this.#watches.retire();
    this.#watches = this.#openWatches();
  }

  #openWatches(): SharedConnections {
    return new SharedConnections(this.#options.clock, this.#dialOptions, {
      alternativeTo: (server) => this.#alternativeTo(server),
      onDead: (server, error) => this.#abandon(server, error),
    });
  }

  #alternativeTo(server: string): string {
    const { servers } = this.#connection;
    return server === this.server ? (servers[(this.#current + 1) % servers.length] ?? server) : this.server;
  }

  /**
   * Fails over when the HTTP/2 watch connection to a server is dead. Also closes the HTTP/1.1 request
   * connections, which cannot be pinged and, behind a load balancer, may lead to the dead server. Pending
   * reads are retried; pending writes fail.
   */
  #abandon(server: string, error: Error): void {
    if (server !== this.server || this.#isClosed) return;
    this.#options.log.warn({ server, error: error.message }, 'lost the connection to the API server; reconnecting');
    this.failed(server);
    this.#pool.destroy(error);
    this.#pool = this.#openPool(connectionsMax);
  }

  /** @param connections the limit per server */
  #openPool(connections?: number): ConnectionPool {
    return new ConnectionPool({
      dial: (url) => dial(url, this.#dialOptions),
      connectionsMax: connections,
      timeoutMs: responseTimeoutMs,
      idleMs: keepAliveMs,
      keepAliveMs: tcpKeepAliveMs,
    });
  }

  /** Returns the options of `node:http` or `ws` for a request that needs a connection of its own. */
  upgradeOptions(server: string): { readonly agent: NodeAgent; readonly headers: RequestHeaders } {
    return { agent: nodeAgent(new URL(server), this.#dialOptions), headers: this.identity() };
  }

  /** Returns the User-Agent, Authorization and impersonation headers of every request. */
  identity(): RequestHeaders {
    const { token = this.#credential?.token, username, password, impersonation } = this.#connection;
    const headers: RequestHeaders = { 'user-agent': this.#options.userAgent ?? 'flotilla', ...impersonation };
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`;
    else if (username !== undefined) {
      headers['authorization'] = `Basic ${Buffer.from(`${username}:${password ?? ''}`).toString('base64')}`;
    }
    return headers;
  }

  get commandTimeoutMs(): number | undefined {
    return this.#options.commandTimeoutMs;
  }

  get server(): string {
    const { servers } = this.#connection;
    return servers[this.#current % servers.length] ?? '';
  }

  /** Moves on to the next server, unless another request already did. */
  failed(server: string): void {
    if (server === this.server) this.#current = (this.#current + 1) % this.#connection.servers.length;
  }

  /**
   * @returns the response, even if its status is an error
   * @throws ConnectionError if there is no response; the signal's reason when it aborts
   */
  async request(request: RawRequest): Promise<RawResponse> {
    await this.refresh(request.signal);
    for (let refusals = 1; ; refusals++) {
      const credential = this.#credential;
      const response = await this.#withinCommandTimeout(request);
      if (response.code === 401) this.unauthorized(credential);
      const delayMs = retryDelayMs(request, response);
      if (delayMs === undefined || refusals >= retryAfterAttemptsMax) return response;
      await response.body.dump();
      await sleep(this.#options.clock, delayMs, request.signal);
    }
  }

  /**
   * Opens a watch stream on the shared HTTP/2 connection.
   * @returns undefined if the server does not support HTTP/2
   * @throws if no connection can be established
   */
  openStream(server: string, pathAndQuery: string, accept = 'application/json'): Promise<ClientHttp2Stream | undefined> {
    return this.#watches.get(server, pathAndQuery, { accept, ...this.identity() });
  }

  /** Fails the pending requests and all later ones. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.wire?.close();
    this.#plugin?.close();
    this.#watches.destroy();
    this.#pool.destroy();
    this.#streams.destroy();
  }

  async #withinCommandTimeout(request: RawRequest): Promise<RawResponse> {
    const { clock, commandTimeoutMs } = this.#options;
    // A proxied request can be an upload over a slow link, or wait for a busy node, while the API is healthy.
    const isProxied = /^\/api\/v1\/(nodes|namespaces\/[^/]+\/pods)\/[^/]+\/proxy\//.test(request.path);
    if (commandTimeoutMs === undefined || isProxied) return this.#anyServer(request);

    const limitMs = Math.max(commandTimeoutMs, commandResponseMsMin);
    const silent = new AbortController();
    const cancel = clock.after(limitMs, () => silent.abort(new SilentApiError(this.server, limitMs)));
    // The caller's signal must still end the body, for which this limit does not hold.
    const signal = request.signal === undefined ? silent.signal : AbortSignal.any([request.signal, silent.signal]);
    try {
      return await this.#anyServer({ ...request, signal });
    } catch (error) {
      // The shorter limits of a handshake and of some requests do not say what was silent.
      const problem = `the API did not respond to ${request.method} ${request.path}`;
      if (error instanceof ConnectionError && hasCode(error.cause, 'ETIMEDOUT'))
        throw new ConnectionError(error.server, error.sent, `${problem}: the connection timed out`);
      if (error instanceof Error && error.name === 'TimeoutError') throw new ConnectionError(this.server, true, problem);
      throw error;
    } finally {
      cancel();
    }
  }

  async #anyServer(request: RawRequest): Promise<RawResponse> {
    const readOnly = request.method === 'GET' || request.method === 'HEAD';
    // One extra attempt, because behind a load balancer a new connection may reach another server.
    let attemptsLeft = this.#connection.servers.length + 1;
    for (;;) {
      const { server } = this;
      const startMs = this.#options.clock.monotonicMs();
      try {
        const response = await this.#timed(server, request);
        this.reachability.succeeded(server);
        return response;
      } catch (error) {
        if (request.signal?.aborted) {
          // Fail over if the aborted request was slow. Otherwise a caller with a short deadline would keep
          // trying a server that hangs.
          if (this.#options.clock.monotonicMs() - startMs >= pingSuspectMs) this.failed(server);
          throw request.signal.reason;
        }

        const failure = new ConnectionError(server, mayHaveBeenSent(error), error);
        this.failed(server);
        this.reachability.failed(server, failure);
        attemptsLeft--;
        if (attemptsLeft === 0 || (failure.sent && !readOnly)) throw failure;
        this.#options.log.debug(
          { server, error: failure.message, method: request.method, path: request.path },
          'request failed; retrying',
        );
      }
    }
  }

  async #timed(server: string, request: RawRequest): Promise<RawResponse> {
    const { clock, onAttempt } = this.#options;
    if (onAttempt === undefined) return this.#send(server, request);
    const startMs = clock.monotonicMs();
    let code: number | undefined;
    try {
      const response = await this.#send(server, request);
      code = response.code;
      return response;
    } finally {
      onAttempt({ method: request.method, host: new URL(server).host, code, seconds: (clock.monotonicMs() - startMs) / 1_000 });
    }
  }

  async #send(server: string, request: RawRequest): Promise<RawResponse> {
    const { method, body, signal } = request;
    const hasBody = body !== undefined;
    const url = `${request.path}${queryText(request.query)}`;
    const headers = {
      accept: 'application/json',
      ...this.identity(),
      ...this.#options.moreHeaders?.(method),
      ...(hasBody && { 'content-type': request.contentType ?? 'application/json' }),
      ...request.headers,
    };
    const payload = !hasBody || typeof body === 'string' || Buffer.isBuffer(body) ? body : jsonText(body);
    if (this.wire !== undefined) return this.wire.request({ server, method, url, headers, body: payload?.toString() }, request);

    const { streaming } = request;
    const pool = streaming === true ? this.#streams : this.#pool;
    if (signal !== undefined) setMaxListeners(0, signal); // Requests share signals, and each adds two listeners.
    // A connection attempt outlives an aborted request, and its failure must still cause a failover.
    const onLateDialError = (error: unknown) => {
      if (!mayHaveBeenSent(error)) this.failed(server);
    };
    const response = await pool.request(
      { origin: server, path: url, method, headers, body: payload, signal, streaming },
      onLateDialError,
    );
    return { code: response.statusCode, headers: response.headers, body: response.body, server };
  }
}

/** Returns a query string such as `?labelSelector=app%3Dweb&watch=1`, or '' if it is empty. */
export function queryText(query: Query | undefined): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query ?? {})) if (value !== undefined) search.set(name, String(value));
  const text = search.toString();
  return text === '' ? '' : `?${text}`;
}

/**
 * Returns the Retry-After delay if a retry is safe. A 429 guarantees that the request was not
 * executed. A 503 does not, so it is retried only for GET.
 */
function retryDelayMs(request: RawRequest, response: RawResponse): number | undefined {
  // client-go also repeats a write after a 5xx response. Here the controller syncs again instead.
  const header = response.headers['retry-after'];
  const seconds = typeof header === 'string' ? Number(header) : Number.NaN;
  if (!Number.isFinite(seconds)) return undefined;
  if (response.code === 429 || (response.code === 503 && request.method === 'GET')) return Math.max(0, seconds) * 1_000;
  return undefined;
}
