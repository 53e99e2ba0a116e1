import type { IncomingMessage } from 'node:http';
import { connectTimeoutMs, idleTimeoutMs, mirrorBytesMax, mirrorsMax } from '../limits.js';
import type { Backend, Target } from './backend.js';
import type { HttpRewrite } from './change.js';
import { hasBody } from './exchange.js';
import { requestHeaders } from './headers.js';
import { closeConnection, type PodConnection, PodConnections } from './pod-connections.js';
import { RoundRobin } from './round-robin.js';

export interface MirroredRequest {
  readonly request: IncomingMessage;
  readonly url: string | undefined;
  readonly change: HttpRewrite | undefined;
}

/** Mirrors requests to pods and discards the responses. Failures never affect the original. */
export class Mirrors {
  readonly #connections = new PodConnections();
  readonly #roundRobin = new RoundRobin();
  readonly #inFlight = new Set<PodConnection>();

  /**
   * Call before the request body is read. The copy is sent once the body is complete, and is
   * skipped above `mirrorsMax` or `mirrorBytesMax`.
   */
  copy({ request, url, change }: MirroredRequest, { endpoints, tls }: Backend): void {
    const [endpoint] = this.#roundRobin.order(endpoints);
    if (endpoint === undefined || this.#inFlight.size >= mirrorsMax) return;
    const send = (body: Buffer) => void this.#send({ endpoint, tls }, { request, url, change }, body);
    if (!hasBody(request)) {
      send(Buffer.alloc(0));
      return;
    }
    const chunks: Buffer[] = [];
    let size = 0;
    request.pause(); // otherwise the 'data' listener would start the stream before the backend is connected
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= mirrorBytesMax) chunks.push(chunk);
      else chunks.length = 0;
    });
    request.once('end', () => size <= mirrorBytesMax && send(Buffer.concat(chunks)));
  }

  close(): void {
    for (const connection of this.#inFlight) closeConnection(connection);
    this.#connections.close();
  }

  async #send(target: Target, { request, url: path = request.url ?? '/', change }: MirroredRequest, body: Buffer): Promise<void> {
    const connection = this.#connections.take(target, connectTimeoutMs, true);
    this.#inFlight.add(connection);
    try {
      // The cast is safe, because undici also accepts arrays as header values.
      const headers = requestHeaders(request, change) as string[];
      const timeouts = { headersTimeout: idleTimeoutMs, bodyTimeout: idleTimeoutMs };
      const response = await connection.client.request({ method: request.method ?? 'GET', path, headers, body, ...timeouts });
      await response.body.dump();
      this.#connections.giveBack(connection);
    } catch {
      closeConnection(connection); // No failure of a mirror affects the request.
    } finally {
      this.#inFlight.delete(connection);
    }
  }
}
