import type { ClientHttp2Stream } from 'node:http2';
import { createSecureContext, type SecureContext } from 'node:tls';
import { jsonText } from '@flotilla/api';
import type { Clock, Logger, Random } from '@flotilla/base';
import { randomInt, sleep } from '@flotilla/base';
import { Agent, requestWith } from '@flotilla/http';
import type { Dispatcher } from 'undici';
import { ConnectionError, mayHaveBeenSent } from './connection-error.js';
import { type ConnectionConfig, loadKubeconfig, sameConnection } from './kubeconfig.js';
import {
  connectionsMax,
  connectTimeoutMs,
  keepAliveMs,
  kubeconfigAgeMsMax,
  pingSuspectMs,
  responseTimeoutMs,
  retryAfterAttemptsMax,
} from './limits.js';
import { Reachability } from './reachability.js';
import { SharedConnections } from './shared-connections.js';

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface RawRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE' | 'HEAD';
  /** Absolute path: `/api/v1/namespaces`. */
  readonly path: string;
  readonly query?: Query;
  /** A string is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  /** For answers without an end (logs, watches): no limit on the silence between two chunks. */
  readonly streaming?: boolean;
}

export interface RawResponse {
  readonly code: number;
  readonly headers: Dispatcher.ResponseData['headers'];
  readonly body: Dispatcher.ResponseData['body'];
  readonly server: string;
}

/** One request to one server. */
export interface Attempt {
  readonly method: RawRequest['method'];
  /** With the port. */
  readonly host: string;
  /** Undefined: there was no answer. */
  readonly code: number | undefined;
  /** Until the answer began. */
  readonly seconds: number;
}

export interface TransportOptions {
  readonly connection: ConnectionConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly userAgent?: string | undefined;
  readonly onAttempt?: ((attempt: Attempt) => void) | undefined;
  /** Further headers of a request that is sent now. */
  readonly moreHeaders?: ((method: string) => Readonly<Record<string, string>>) | undefined;
}

const contexts = new WeakMap<ConnectionConfig, SecureContext>();

/** Keys and authorities are read once, not for every connection: that takes longer than the handshake. */
function contextOf(connection: ConnectionConfig): SecureContext {
  const known = contexts.get(connection);
  if (known !== undefined) return known;
  const { ca, cert, key } = connection;
  const made = createSecureContext({
    ...(ca !== undefined && { ca }),
    ...(cert !== undefined && { cert }),
    ...(key !== undefined && { key }),
  });
  contexts.set(connection, made);
  return made;
}

/**
 * HTTPS to whichever API server answers. Keeps connections alive; sticks to one server until it fails, then moves on.
 * Reads are tried on every server; a write only as long as no server can have seen it. What came from a kubeconfig is read again
 * when that changes, with no request lost.
 */
export class Transport {
  readonly reachability: Reachability;
  readonly #options: TransportOptions;
  #connection: ConnectionConfig;
  #readAtMs: number;
  #agent: Agent;
  /** For logs that are followed, each of which keeps a connection for itself. */
  #streams: Agent;
  #watches: SharedConnections;
  #current: number;

  constructor(options: TransportOptions) {
    if (options.connection.servers.length === 0) throw new RangeError('Transport: at least one server is needed');
    this.#options = options;
    this.reachability = new Reachability(options.clock, options.log);
    this.#connection = options.connection;
    this.#readAtMs = options.clock.monotonicMs();
    this.#agent = this.#openAgent(connectionsMax);
    this.#streams = this.#openAgent(null);
    this.#watches = this.#openWatches();
    this.#current = randomInt(options.random, 0, options.connection.servers.length);
  }

  /** Before a request or a watch: whoever sends them comes as what the kubeconfig says now. Never rejects. */
  async refresh(): Promise<void> {
    const { clock, log } = this.#options;
    const { source } = this.#connection;
    if (source === undefined || clock.monotonicMs() - this.#readAtMs < kubeconfigAgeMsMax) return;
    this.#readAtMs = clock.monotonicMs();
    try {
      const next = await loadKubeconfig(source.path, source);
      if (sameConnection(next, this.#connection)) return;
      this.#connection = next;
    } catch (error) {
      log.warn({ err: error, path: source.path }, 'failed to reload the kubeconfig; keeping the previous credentials');
      return;
    }
    const before = [this.#agent, this.#streams];
    this.#agent = this.#openAgent(connectionsMax);
    this.#streams = this.#openAgent(null);
    for (const agent of before) void agent.close(); // once what is under way has ended
    this.#watches.retire();
    this.#watches = this.#openWatches();
    log.info({ path: source.path }, 'kubeconfig reloaded');
  }

  #openWatches(): SharedConnections {
    return new SharedConnections(this.#options.clock, this.tls(), {
      alternativeTo: (server) => this.#alternativeTo(server),
      onDead: (server, error) => this.#abandon(server, error),
    });
  }

  #alternativeTo(server: string): string {
    const { servers } = this.#connection;
    return server === this.server ? (servers[(this.#current + 1) % servers.length] ?? server) : this.server;
  }

  /**
   * Closes the request connections too. HTTP/1.1 has no ping, and behind a load balancer any of them
   * may lead to the dead server. Pending reads are retried; pending writes fail.
   */
  #abandon(server: string, error: Error): void {
    if (server !== this.server) return;
    this.#options.log.warn({ server, error: error.message }, 'lost the connection to the API server; reconnecting');
    this.failed(server);
    const agent = this.#agent;
    this.#agent = this.#openAgent(connectionsMax);
    void agent.destroy(error);
  }

  /** @param connections per server; null for no limit */
  #openAgent(connections: number | null): Agent {
    return new Agent({
      connections,
      connect: { ...this.tls(), timeout: connectTimeoutMs },
      keepAliveTimeout: keepAliveMs,
      keepAliveMaxTimeout: 2 * keepAliveMs,
      headersTimeout: responseTimeoutMs,
      bodyTimeout: responseTimeoutMs,
      pipelining: 1,
    });
  }

  /** What a TLS client socket needs to trust the servers and to be known to them. */
  tls(): { secureContext?: SecureContext; servername?: string; rejectUnauthorized?: boolean } {
    const { servers, serverName, insecureSkipTlsVerify } = this.#connection;
    return {
      ...(servers.some((server) => server.startsWith('https:')) && { secureContext: contextOf(this.#connection) }),
      ...(serverName !== undefined && { servername: serverName }),
      ...(insecureSkipTlsVerify === true && { rejectUnauthorized: false }),
    };
  }

  /** Headers of every request: who we are. */
  identity(): Record<string, string> {
    const { token, username, password } = this.#connection;
    const headers: Record<string, string> = { 'user-agent': this.#options.userAgent ?? 'flotilla' };
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`;
    else if (username !== undefined) {
      headers['authorization'] = `Basic ${Buffer.from(`${username}:${password ?? ''}`).toString('base64')}`;
    }
    return headers;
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
   * @returns any answer, errors of the server too
   * @throws ConnectionError when none came; the signal's reason when it aborts
   */
  async request(request: RawRequest): Promise<RawResponse> {
    await this.refresh();
    for (let refusals = 1; ; refusals++) {
      const response = await this.#anyServer(request);
      const delayMs = retryDelayMs(request, response);
      if (delayMs === undefined || refusals >= retryAfterAttemptsMax) return response;
      await response.body.dump();
      await sleep(this.#options.clock, delayMs, request.signal);
    }
  }

  /**
   * An answer without an end over the HTTP/2 connection that they share.
   * @returns undefined for a server that does not speak it
   * @throws when there is no connection to be had
   */
  openStream(server: string, pathAndQuery: string): Promise<ClientHttp2Stream | undefined> {
    return this.#watches.get(server, pathAndQuery, { accept: 'application/json', ...this.identity() });
  }

  async close(): Promise<void> {
    this.#watches.destroy();
    await Promise.all([this.#agent.destroy(), this.#streams.destroy()]);
  }

  async #anyServer(request: RawRequest): Promise<RawResponse> {
    const readOnly = request.method === 'GET' || request.method === 'HEAD';
    // One attempt more than there are servers: with a balancer in front, the second connection reaches another one.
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
          // A caller with a short deadline must not keep trying a server that hangs.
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
    const agent = request.streaming === true ? this.#streams : this.#agent;
    const response = await requestWith(agent, {
      origin: server,
      path: `${request.path}${queryText(request.query)}`,
      method,
      headers: {
        accept: 'application/json',
        ...this.identity(),
        ...this.#options.moreHeaders?.(method),
        ...(hasBody && { 'content-type': request.contentType ?? 'application/json' }),
        ...request.headers,
      },
      body: hasBody ? (typeof body === 'string' ? body : jsonText(body)) : null,
      ...(signal !== undefined && { signal }),
      ...(request.streaming === true && { bodyTimeout: 0 }),
    });
    return { code: response.statusCode, headers: response.headers, body: response.body, server };
  }
}

/** `?labelSelector=app%3Dweb&watch=1`, or '' for nothing. */
export function queryText(query: Query | undefined): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query ?? {})) if (value !== undefined) search.set(name, String(value));
  const text = search.toString();
  return text === '' ? '' : `?${text}`;
}

/** 429 is a promise that nothing was done; a 503 is one only for reads. */
function retryDelayMs(request: RawRequest, response: RawResponse): number | undefined {
  const header = response.headers['retry-after'];
  const seconds = typeof header === 'string' ? Number(header) : Number.NaN;
  if (!Number.isFinite(seconds)) return undefined;
  if (response.code === 429 || (response.code === 503 && request.method === 'GET')) return Math.max(0, seconds) * 1_000;
  return undefined;
}
