import { request as httpRequest, type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http';
import { connect, constants } from 'node:http2';
import { request as httpsRequest } from 'node:https';
import type { Readable, Writable } from 'node:stream';
import { createSecureContext } from 'node:tls';

/** Shared, because creating a context for each call is slow. */
const tls = { rejectUnauthorized: false, secureContext: createSecureContext() };

export const clientProtocols = ['HTTP/1.1', 'HTTP/1.1 with TLS', 'HTTP/2'] as const;

export interface CallOptions {
  readonly protocol: (typeof clientProtocols)[number];
  readonly address: string;
  readonly ports: { readonly http: number; readonly https: number };
  readonly site: string;
  readonly method: string;
  readonly path: string;
  readonly headers: OutgoingHttpHeaders;
}

interface CallResponse {
  readonly code: number;
  readonly reason?: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: Readable;
  /**
   * Reads the rest of the body.
   * @returns 'aborted' if it is incomplete
   */
  text(): Promise<string>;
  /** The HTTP trailers of the response. */
  trailers(): IncomingHttpHeaders;
}

/** A request that a test drives step by step, in any client protocol. */
export interface Call {
  readonly body: Writable;
  readonly response: Promise<CallResponse>;
  abort(): void;
}

export function startCall(options: CallOptions): Call {
  const call = options.protocol === 'HTTP/2' ? http2Call(options) : http1Call(options);
  call.response.catch(() => {}); // Avoid an unhandled rejection if the test aborts the request.
  return call;
}

/** Reads a stream as text. Returns 'aborted' if it fails, or ends while `isComplete` is false. */
export async function textOf(stream: Readable, isComplete: () => boolean): Promise<string> {
  const chunks = await stream.toArray().catch(() => undefined);
  return chunks !== undefined && isComplete() ? chunks.join('') : 'aborted';
}

function http1Call({ protocol, address: host, ports, site, method, path, headers }: CallOptions): Call {
  const options = { host, method, path, headers: { host: site, connection: 'keep-alive', ...headers }, agent: false };
  const request =
    protocol === 'HTTP/1.1'
      ? httpRequest({ ...options, port: ports.http })
      : httpsRequest({ ...options, port: ports.https, ...tls });
  const response = new Promise<CallResponse>((resolve, reject) => {
    request.on('error', reject).once('response', (body) => {
      resolve({
        code: body.statusCode ?? 0,
        reason: body.statusMessage,
        headers: body.headers,
        body,
        text: () => textOf(body, () => body.complete),
        trailers: () => body.trailers,
      });
    });
  });
  return { body: request, response, abort: () => request.destroy() };
}

function http2Call({ address, ports, site, method, path, headers: sent }: CallOptions): Call {
  const session = connect(`https://${address}:${ports.https}`, { ...tls, maxSessionMemory: 100 }).on('error', () => {});
  const cancel = new AbortController();
  const endStream = method === 'GET' || method === 'HEAD';
  const body = session.request(
    { ...sent, ':authority': site, ':method': method, ':path': path },
    { endStream, signal: cancel.signal },
  );
  let trailers: IncomingHttpHeaders = {};
  body.once('trailers', (fields) => {
    trailers = fields;
  });
  body.once('close', () => session.close());
  const response = new Promise<CallResponse>((resolve, reject) => {
    body.on('error', reject).once('response', (headers, flags) => {
      if (flags & constants.NGHTTP2_FLAG_END_STREAM) trailers = headers;
      resolve({
        code: Number(headers[':status']),
        headers,
        body,
        text: () => textOf(body, () => body.rstCode === 0),
        trailers: () => trailers,
      });
    });
  });
  return { body, response, abort: () => cancel.abort() };
}
