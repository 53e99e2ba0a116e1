import { Agent, request as ask, type IncomingMessage } from 'node:http';
import { headerObject } from '@flotilla/http';
import { idleTimeoutMs, mirrorBytesMax, mirrorsMax } from '../limits.js';
import type { Endpoint } from './backend.js';
import type { Change } from './change.js';
import { hasBody } from './exchange.js';
import { requestHeaders } from './headers.js';
import { RoundRobin } from './round-robin.js';

export interface Copied {
  readonly request: IncomingMessage;
  readonly url: string | undefined;
  readonly change: Change | undefined;
}

/** Mirrors requests to pods and discards the responses. Failures never affect the original. */
export class Mirrors {
  readonly #agent = new Agent({ keepAlive: true });
  readonly #roundRobin = new RoundRobin();
  #inFlight = 0;

  /**
   * Call before the request body is read. The copy is sent once the body is complete, and is
   * skipped above `mirrorsMax` or `mirrorBytesMax`.
   */
  copy({ request, url, change }: Copied, endpoints: readonly Endpoint[]): void {
    const [endpoint] = this.#roundRobin.order(endpoints);
    if (endpoint === undefined || this.#inFlight >= mirrorsMax) return;
    const send = (body: Buffer) => {
      try {
        this.#send(endpoint, { request, url, change }, body);
      } catch {
        // Node.js rejected a header or the path. Like every failure of a mirror, this must not affect the request.
      }
    };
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
    this.#agent.destroy();
  }

  #send({ host, port }: Endpoint, { request, url, change }: Copied, body: Buffer): void {
    const { method } = request;
    const headers = {
      ...headerObject(requestHeaders(request, change)),
      ...(body.length > 0 && { 'content-length': body.length }),
    };
    const copy = ask({ host, port, method, path: url ?? request.url, headers, agent: this.#agent, timeout: idleTimeoutMs });
    this.#inFlight++;
    copy.once('timeout', () => copy.destroy());
    copy.once('close', () => this.#inFlight--);
    copy.on('error', () => {});
    copy.on('response', (answer) => answer.on('error', () => {}).resume());
    copy.end(body);
  }
}
