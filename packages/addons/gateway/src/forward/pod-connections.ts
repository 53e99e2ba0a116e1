import { buildConnector, Client } from '@flotilla/http';
import { headBytesMax, idleConnectionMs } from '../limits.js';
import { connectOptionsOf, originOf, poolKeyOf, type Target } from './backend.js';
import { ResponseHeads } from './response-heads.js';

/** One connection to a pod, for one request at a time. It connects when it is first used. */
export interface PodConnection {
  readonly key: string;
  readonly heads: ResponseHeads;
  readonly client: Client;
  /** True if the connection has carried a request before, in which case the pod may be closing it as idle. */
  isReused: boolean;
  isIdle: boolean;
}

/** A LIFO pool of keep-alive connections to pods. */
export class PodConnections {
  readonly #idle = new Map<string, PodConnection[]>();

  take(target: Target, connectTimeoutMs: number, mayReuse: boolean): PodConnection {
    const connection = (mayReuse ? this.#idle.get(poolKeyOf(target))?.pop() : undefined) ?? this.#open(target, connectTimeoutMs);
    connection.heads.expect();
    connection.isIdle = false;
    return connection;
  }

  /** Returns a connection to the pool after its response has ended. */
  giveBack(connection: PodConnection): void {
    connection.isReused = true;
    connection.isIdle = true;
    const idle = this.#idle.get(connection.key);
    if (idle === undefined) this.#idle.set(connection.key, [connection]);
    else idle.push(connection);
  }

  close(): void {
    for (const connection of [...this.#idle.values()].flat()) closeConnection(connection);
  }

  #open(target: Target, timeout: number): PodConnection {
    const key = poolKeyOf(target);
    const heads = new ResponseHeads();
    const connect = buildConnector({ ...connectOptionsOf(target), timeout });
    // Unless it is overridden for each connection, undici takes the server name from the Host header.
    const servername = target.tls?.options.servername;
    const client = new Client(originOf(target), {
      pipelining: 1,
      keepAliveTimeout: idleConnectionMs,
      keepAliveMaxTimeout: idleConnectionMs,
      connect: (options, done) =>
        connect({ ...options, ...(servername && { servername }) }, (...result) => {
          if (result[0] === null) heads.attach(result[1]);
          done(...result);
        }),
      maxHeaderSize: headBytesMax,
      headersTimeout: 0, // `Relay` enforces the timeouts
      bodyTimeout: 0,
    });
    const connection: PodConnection = { key, heads, client, isReused: false, isIdle: false };
    client.on('disconnect', () => {
      connection.isReused = false; // undici opens a new socket for a pending request, so it is no longer reused.
      if (!connection.isIdle) return;
      const left = (this.#idle.get(key) ?? []).filter((one) => one !== connection);
      if (left.length > 0) this.#idle.set(key, left);
      else this.#idle.delete(key);
      closeConnection(connection);
    });
    return connection;
  }
}

/** Closes a connection, whether or not its request failed. */
export function closeConnection({ client }: PodConnection): void {
  client.destroy().catch(() => {}); // errors are reported through the request
}
