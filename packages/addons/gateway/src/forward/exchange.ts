import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';
import type { Affinity } from './affinity.ts';
import type { Endpoint } from './backend.ts';
import type { HttpRewrite } from './change.ts';
import type { Compression } from './compression/compression.ts';

/** Per-route forwarding settings. Unset fields have the defaults in `limits.ts`. */
export interface ProxyOptions {
  readonly connectTimeoutMs?: number | undefined;
  /** How long the backend may stop reading the request body. */
  readonly sendTimeoutMs?: number | undefined;
  /** How long the backend may be silent. If unset, only the wait for the response headers is limited. */
  readonly readTimeoutMs?: number | undefined;
  readonly bodyBytesMax?: number | undefined;
  /** Overrides the Service port's `appProtocol`. */
  readonly isHttp2?: boolean;
  readonly isTls?: boolean;
}

/** A client's request and its response. HTTP/2 uses Node's compatibility API, which has the same shape. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** True for a protocol upgrade request, whose socket the HTTP server has released. */
  readonly isUpgrade?: boolean;
  /** The path and query for the backend, if they differ from the client's. */
  readonly url?: string | undefined;
  readonly change?: HttpRewrite | undefined;
  readonly options?: ProxyOptions | undefined;
  /** True if the route has an overall timeout, which replaces the idle timeouts for the backend. */
  readonly isTimed?: boolean;
  readonly affinity?: Affinity | undefined;
  readonly compression?: Compression | undefined;
  readonly transfer?: Transfer | undefined;
}

/** What forwarding records for the access log and the metrics. */
export interface Transfer {
  endpoint?: Endpoint;
  /** The monotonic time at which the backend's response began. */
  respondedMs?: number;
  responseBytes: number;
}

/** A backend's hostname has no address that the gateway may connect to. */
export class UnusableName extends Error {}

/** Forwarding failed. `code` is the status for the client, unless the response has already started. */
export class ForwardError extends Error {
  override readonly name = 'ForwardError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

export function bodyTooLarge(bytesMax: number): ForwardError {
  return new ForwardError(413, `the request body exceeds the route's limit of ${bytesMax} bytes`);
}

/** Whether the request has a body. In HTTP/2, it can have one without Content-Length or Transfer-Encoding. */
export function hasBody(request: IncomingMessage | Http2ServerRequest): boolean {
  const { headers } = request;
  if (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0) return true;
  return 'stream' in request && !request.stream.endAfterHeaders;
}

/** Whether a request may be sent twice: it is idempotent and has no body, since bodies are not buffered. */
export function isRepeatable(request: IncomingMessage): boolean {
  return ['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE'].includes(request.method ?? '') && !hasBody(request);
}

export function isClientGone(request: IncomingMessage | Http2ServerRequest): boolean {
  return 'stream' in request ? request.stream.closed || request.stream.destroyed : request.socket.destroyed;
}

/** Aborts the response, so that the client cannot mistake it for a complete one. */
export function abortResponse({ response }: Exchange): void {
  // Pass an error, because otherwise HTTP/2 signals a normal end of the stream.
  response.destroy(new Error('the response is incomplete'));
}

/** Closes the client's connection once its requests in flight have ended. */
export function closeAfter({
  request,
  response,
}: {
  readonly request: IncomingMessage | Http2ServerRequest;
  readonly response: ServerResponse;
}): void {
  if ('stream' in request) request.stream.session?.close();
  else response.setHeader('connection', 'close');
}
