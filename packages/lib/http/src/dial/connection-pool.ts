import { Agent } from 'node:http';
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { unlessAborted } from '@flotilla/base';
import { dialDefaults } from './dial.ts';
import { exchange, type PoolRequest, type PoolResponse } from './exchange.ts';

export interface PoolOptions {
  /** Opens a connection, with TLS if the URL is `https:`. */
  dial(url: URL): Promise<Socket>;
  /** The longest wait for a response's headers, and then for each part of its body. */
  readonly timeoutMs: number;
  /** How long an idle connection stays open, unless its server announces a shorter time. */
  readonly idleMs: number;
  /** The silence before a TCP keepalive probe on a connection that has been used. Default: 30 s. */
  readonly keepAliveMs?: number;
  /** The connections per origin. More requests wait for their turn. */
  readonly connectionsMax?: number | undefined;
}

/** An idle connection is closed this long before the time that its server announces, so that no request meets the server's close. */
const idleMarginMs = 2_000;

/** Each has an agent of its own, because an agent neither counts nor keeps a connection that is still being opened. */
interface Connection {
  readonly socket: Socket;
  readonly agent: Agent;
}

interface Origin {
  readonly url: URL;
  /** The most recently used one is last. */
  idle: Connection[];
  /** The requests that have a connection, or are opening one. */
  active: number;
  readonly waiting: (() => void)[];
}

/**
 * Keep-alive HTTP/1.1 connections on `node:http`, for the requests between Flotilla's own processes. Loading undici for
 * those would cost each process 3 MiB and a fifth of its start.
 */
export class ConnectionPool {
  readonly #options: PoolOptions;
  readonly #origins = new Map<string, Origin>();
  readonly #sockets = new Set<Socket>();
  /** Fails a request that has no response yet. */
  readonly #pending = new Set<(error: Error) => void>();
  #isClosed = false;
  #destroyedBy: Error | undefined;

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  /**
   * Resolves when the response's headers have arrived.
   * @param onLateDialError called if the connection fails after the signal has aborted the request
   */
  async request(request: PoolRequest, onLateDialError?: (error: unknown) => void): Promise<PoolResponse> {
    if (this.#isClosed) throw new Error('the HTTP client is closed');
    const result = Promise.withResolvers<PoolResponse>();
    const { promise, reject } = result;
    this.#pending.add(reject);
    this.#send(request, result, onLateDialError).catch(reject);
    try {
      return await (request.signal === undefined ? promise : unlessAborted(promise, request.signal));
    } finally {
      this.#pending.delete(reject);
    }
  }

  /** Closes each connection once the pending requests have finished. */
  close(): void {
    this.#isClosed = true;
    for (const { idle } of this.#origins.values()) for (const { socket } of idle) socket.destroy();
  }

  /** Closes the connections, and fails the pending requests and their bodies. */
  destroy(error = new Error('the HTTP client is closed')): void {
    this.#isClosed = true;
    this.#destroyedBy = error;
    for (const reject of this.#pending) reject(error);
    for (const socket of this.#sockets) socket.destroy(error);
  }

  async #send(
    request: PoolRequest,
    result: PromiseWithResolvers<PoolResponse>,
    onLateDialError: ((error: unknown) => void) | undefined,
  ): Promise<void> {
    const { connectionsMax = Number.POSITIVE_INFINITY, timeoutMs } = this.#options;
    const origin = this.#origin(request.origin);
    if (origin.active < connectionsMax) origin.active++;
    else await new Promise<void>((resolve) => origin.waiting.push(resolve));

    let connection: Connection | undefined;
    try {
      connection = await takeIdle(origin);
      this.#checkWanted(request);
      connection ??= await this.#connect(origin).catch((error: unknown) => {
        if (request.signal?.aborted) onLateDialError?.(error);
        throw error;
      });
      // The connection of an aborted request is kept, so that callers with short deadlines still reach a slow server.
      this.#checkWanted(request);
      connection.socket.ref();
      const { response, finished } = exchange(connection.agent, origin.url.host, request, timeoutMs);
      response.then(result.resolve, result.reject);
      await finished;
    } finally {
      this.#release(origin, connection);
    }
  }

  #checkWanted({ signal }: PoolRequest): void {
    signal?.throwIfAborted();
    if (this.#destroyedBy !== undefined) throw this.#destroyedBy;
  }

  #origin(text: string): Origin {
    return this.#origins.getOrInsertComputed(text, () => {
      const url = new URL(text);
      if (url.href !== `${url.origin}/`) throw new Error("a server's URL may have only a scheme, a host and a port");
      return { url, idle: [], active: 0, waiting: [] };
    });
  }

  async #connect(origin: Origin): Promise<Connection> {
    const socket = await this.#options.dial(origin.url);
    this.#sockets.add(socket);
    socket.on('error', () => {}); // A request gets its own error event, and an idle connection only closes.
    socket.once('close', () => {
      this.#sockets.delete(socket);
      origin.idle = origin.idle.filter((connection) => connection.socket !== socket);
    });
    const agent = new Agent({
      keepAlive: true,
      keepAliveMsecs: this.#options.keepAliveMs ?? dialDefaults.keepAliveMs,
      timeout: this.#options.idleMs,
      agentKeepAliveTimeoutBuffer: idleMarginMs,
    });
    agent.createConnection = () => socket;
    return { socket, agent };
  }

  /** Passes a request's connection and its turn on. */
  #release(origin: Origin, connection: Connection | undefined): void {
    const next = origin.waiting.shift();
    if (this.#isClosed && (next === undefined || this.#destroyedBy !== undefined)) connection?.socket.destroy();
    if (connection?.socket.writable) {
      connection.socket.unref();
      origin.idle.push(connection);
    }
    if (next === undefined) origin.active--;
    else next();
  }
}

async function takeIdle(origin: Origin): Promise<Connection | undefined> {
  for (let connection = origin.idle.pop(); connection !== undefined; connection = origin.idle.pop()) {
    // The server's close may be waiting in the kernel, and would fail a write that cannot be repeated. The event loop
    // reads its sockets between two immediates.
    await setImmediate();
    await setImmediate();

    const { socket } = connection;
    // Unread data, such as a 408 before the server closes, would be taken for the next response.
    if (socket.writable && socket.readableLength === 0) return connection;
    socket.destroy();
  }
  return undefined;
}
