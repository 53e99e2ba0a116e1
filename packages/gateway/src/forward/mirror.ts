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

/** Sends copies of requests to pods whose answers nobody reads. Whatever becomes of a copy, the request knows nothing of it. */
export class Mirrors {
  readonly #agent = new Agent({ keepAlive: true });
  readonly #roundRobin = new RoundRobin();
  #underWay = 0;

  /** Before anybody reads the request. Its copy goes when its body has come whole; one too many, or too large, is left out. */
  copy({ request, url, change }: Copied, endpoints: readonly Endpoint[]): void {
    const [endpoint] = this.#roundRobin.order(endpoints);
    if (endpoint === undefined || this.#underWay >= mirrorsMax) return;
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
    request.pause(); // what listens to it would otherwise let the body flow before the pod is there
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
    this.#underWay++;
    copy.once('timeout', () => copy.destroy());
    copy.once('close', () => this.#underWay--);
    copy.on('error', () => {});
    copy.on('response', (answer) => answer.on('error', () => {}).resume());
    copy.end(body);
  }
}
