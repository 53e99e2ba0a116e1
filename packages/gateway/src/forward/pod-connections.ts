import { Client } from '@flotilla/http';
import { headBytesMax, idleConnectionMs } from '../limits.js';

/** One connection to a pod, for one request at a time. It connects when it is first used. */
export interface PodConnection {
  readonly origin: string;
  readonly client: Client;
  /** It has carried a request before, and so may have been closed by the pod at this very moment. */
  isReused: boolean;
  isIdle: boolean;
}

/** Connections to pods, used again while they are open: the last one that was given back goes out first. */
export class PodConnections {
  readonly #idle = new Map<string, PodConnection[]>();

  take(origin: string, connectTimeoutMs: number, mayReuse: boolean): PodConnection {
    const connection = (mayReuse ? this.#idle.get(origin)?.pop() : undefined) ?? this.#open(origin, connectTimeoutMs);
    connection.isIdle = false;
    return connection;
  }

  /** The answer to its request has come to its end. */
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
      ...{ pipelining: 1, keepAliveTimeout: idleConnectionMs, keepAliveMaxTimeout: idleConnectionMs },
      connect: { timeout, rejectUnauthorized: false }, // as in ingress-nginx, the certificates of pods are not verified
      maxHeaderSize: headBytesMax,
      headersTimeout: 0, // `Relay` enforces the timeouts
      bodyTimeout: 0,
    });
    const connection: PodConnection = { origin, client, isReused: false, isIdle: false };
    client.on('disconnect', () => {
      connection.isReused = false; // a request that waits gets another socket
      if (!connection.isIdle) return;
      const left = (this.#idle.get(origin) ?? []).filter((one) => one !== connection);
      if (left.length > 0) this.#idle.set(origin, left);
      else this.#idle.delete(origin);
      end(connection);
    });
    return connection;
  }
}

/** For one whose request has failed, too. */
export function end({ client }: PodConnection): void {
  client.destroy().catch(() => {}); // it has told its request
}
