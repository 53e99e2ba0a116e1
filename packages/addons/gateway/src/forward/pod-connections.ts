import { Client } from '@flotilla/http';
import { headBytesMax, idleConnectionMs } from '../limits.js';

/** One connection to a pod, for one request at a time. It connects when it is first used. */
export interface PodConnection {
  readonly origin: string;
  readonly client: Client;
  /** True if the connection has carried a request before, in which case the pod may be closing it as idle. */
  isReused: boolean;
  isIdle: boolean;
}

/** A LIFO pool of keep-alive connections to pods. */
export class PodConnections {
  readonly #idle = new Map<string, PodConnection[]>();

  take(origin: string, connectTimeoutMs: number, mayReuse: boolean): PodConnection {
    const connection = (mayReuse ? this.#idle.get(origin)?.pop() : undefined) ?? this.#open(origin, connectTimeoutMs);
    connection.isIdle = false;
    return connection;
  }

  /** Returns a connection to the pool after its response has ended. */
  giveBack(connection: PodConnection): void {
    connection.isReused = true;
    connection.isIdle = true;
    const idle = this.#idle.get(connection.origin);
    if (idle === undefined) this.#idle.set(connection.origin, [connection]);
    else idle.push(connection);
  }

  close(): void {
    for (const connection of [...this.#idle.values()].flat()) end(connection);
  }

  #open(origin: string, timeout: number): PodConnection {
    const client = new Client(origin, {
      pipelining: 1,
      keepAliveTimeout: idleConnectionMs,
      keepAliveMaxTimeout: idleConnectionMs,
      connect: { timeout, rejectUnauthorized: false }, // as in ingress-nginx, the certificates of pods are not verified
      maxHeaderSize: headBytesMax,
      headersTimeout: 0, // `Relay` enforces the timeouts
      bodyTimeout: 0,
    });
    const connection: PodConnection = { origin, client, isReused: false, isIdle: false };
    client.on('disconnect', () => {
      connection.isReused = false; // undici opens a new socket for a pending request, so it is no longer reused.
      if (!connection.isIdle) return;
      const left = (this.#idle.get(origin) ?? []).filter((one) => one !== connection);
      if (left.length > 0) this.#idle.set(origin, left);
      else this.#idle.delete(origin);
      end(connection);
    });
    return connection;
  }
}

/** Closes a connection, whether or not its request failed. */
export function end({ client }: PodConnection): void {
  client.destroy().catch(() => {}); // errors are reported through the request
}
