import { type Agent, request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';

export interface PoolRequest {
  readonly origin: string;
  readonly method: string;
  /** The path and the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly body?: string | Buffer | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Lets the response's body be silent for any time, as a followed log is. */
  readonly streaming?: boolean | undefined;
}

export interface PoolResponse {
  readonly statusCode: number;
  readonly statusText: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: ResponseBody;
}

/** The `code` of the error for a server that sent nothing for too long. */
export const responseTimeoutCode = 'ERR_RESPONSE_TIMEOUT';

/** `dump` closes the connection instead of reading more than this. */
const dumpBytesMax = 128 * 1024;

/** A response's body. It buffers a small one whole, so that its connection is free again even if nobody reads it. */
export class ResponseBody extends Readable {
  async text(): Promise<string> {
    const chunks: Buffer[] = [];
    for await (const chunk of this) chunks.push(chunk);
    return Buffer.concat(chunks).toString();
  }

  /** Discards the body. Never rejects. */
  async dump(bytesMax = dumpBytesMax): Promise<void> {
    let bytes = 0;
    try {
      for await (const chunk of this) {
        bytes += chunk.length;
        if (bytes > bytesMax) return;
      }
    } catch {
      // The caller does not want the body, so its failure does not matter.
    }
  }
}

export interface Exchange {
  readonly response: Promise<PoolResponse>;
  /** Resolves when the connection is free for the next request, or closed. */
  readonly finished: Promise<void>;
}

/**
 * Sends one request over the agent's connection.
 * @param timeoutMs the longest wait for the response's headers, and then for each part of its body
 */
export function exchange(agent: Agent, host: string, options: PoolRequest, timeoutMs: number): Exchange {
  const { method, path, signal, streaming } = options;
  const payload = typeof options.body === 'string' ? Buffer.from(options.body) : options.body;
  // Node.js gives the body of a DELETE no length on its own.
  const headers = { host, ...options.headers, ...(payload !== undefined && { 'content-length': payload.length }) };
  const request = httpRequest({ agent, method, path, headers });
  const response = Promise.withResolvers<PoolResponse>();
  const finished = Promise.withResolvers<void>();
  let message: IncomingMessage | undefined;
  let body: ResponseBody | undefined;

  const fail = (error: Error) => {
    response.reject(error);
    body?.destroy(error);
    request.destroy();
  };
  const abort = () => fail(signal?.reason);
  signal?.addEventListener('abort', abort);

  const silence = setTimeout(() => {
    // The server cannot send while the reader is behind.
    if (message?.isPaused()) return void silence.refresh();
    const awaited = message === undefined ? 'no response' : 'no more data';
    fail(Object.assign(new Error(`${awaited} within ${timeoutMs} ms`), { code: responseTimeoutCode }));
  }, timeoutMs).unref();
  let isTimed = true;
  const progress = () => void (isTimed && silence.refresh());
  const endTimeout = () => {
    isTimed = false;
    clearTimeout(silence);
  };

  request.once('finish', progress);
  request.once('response', (incoming) => {
    message = incoming;
    body = bodyOf(incoming, progress);
    if (streaming === true) endTimeout();
    else progress();
    const { statusCode = 0, statusMessage: statusText = '' } = incoming;
    response.resolve({ statusCode, statusText, headers: incoming.headers, body });
  });
  // A server may respond before it has read the request, and then close the connection. That response counts.
  request.on('error', (error) => {
    if (!message?.complete) fail(error);
  });
  request.once('close', () => {
    endTimeout();
    signal?.removeEventListener('abort', abort);
    if (!message?.complete) fail(Object.assign(new Error('the server closed the connection'), { code: 'ECONNRESET' }));
    finished.resolve();
  });
  request.end(payload);
  return { response: response.promise, finished: finished.promise };
}

function bodyOf(message: IncomingMessage, onProgress: () => void): ResponseBody {
  const body = new ResponseBody({
    read() {
      onProgress();
      message.resume();
    },
    destroy(error, done) {
      if (!message.readableEnded) message.destroy();
      done(error);
    },
  });
  body.on('error', () => {}); // An error before the caller reads must not end the process. A later read still gets it.
  message.on('data', (chunk: Buffer) => {
    onProgress();
    if (!body.push(chunk)) message.pause();
  });
  message.once('end', () => body.push(null));
  return body;
}
