import { Readable } from 'node:stream';
import type { Wire, WireListener, WireRequest } from '@flotilla/http';
import { EventStream } from './event-stream.ts';
import type { RawRequest, RawResponse } from './raw-request.ts';
import { statusErrorOf } from './status.ts';
import type { WatchFeed } from './watch-request.ts';

/** Sends a client's requests and watches to an API server in the same process, without sockets. */
export class WireClient {
  readonly #wire: Wire;
  /** One function per in-flight request, which fails it with the given error. */
  readonly #open = new Set<(error: Error) => void>();
  #isClosed = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  /** Resolves when the response's head has arrived. */
  request(request: WireRequest, { signal, streaming }: RawRequest): Promise<RawResponse> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const chunks = new EventStream();
      const listener: WireListener = {
        head: (code, headers) => resolve({ code, headers, body: bodyOf(chunks, streaming), server: request.server }),
        data: (text) => chunks.push(text),
        end: () => chunks.end(),
        fail(error) {
          reject(error);
          chunks.fail(error);
        },
      };
      this.#send(request, listener, signal);
    });
  }

  /** Pushes the lines of a watch into `stream`. */
  watch(request: WireRequest, stream: EventStream, fail: (error: unknown) => void): WatchFeed {
    let status = 0;
    let unread = '';
    const close = this.#send(request, {
      head(code) {
        status = code;
      },
      data(text) {
        unread += text;
        if (status !== 200) return;
        const lines = unread.split('\n');
        unread = lines.pop() ?? '';
        for (const line of lines) if (line !== '') stream.push(line);
      },
      end: () => (status === 200 ? stream.end() : stream.fail(statusErrorOf(status, unread))),
      fail,
    });
    return { pause() {}, resume() {}, close };
  }

  close(): void {
    this.#isClosed = true;
    for (const fail of this.#open) fail(closedError());
  }

  #send(request: WireRequest, listener: WireListener, signal?: AbortSignal): () => void {
    if (this.#isClosed) throw closedError();
    let abandon = () => {};
    const release = () => {
      this.#open.delete(fail);
      signal?.removeEventListener('abort', onAbort);
      abandon();
    };
    const fail = (error: Error) => {
      release();
      listener.fail(error);
    };
    const end = () => {
      release();
      listener.end();
    };
    const onAbort = () => fail(signal?.reason);
    this.#open.add(fail);
    signal?.addEventListener('abort', onAbort);
    abandon = this.#wire.send(request, { ...listener, end, fail });
    return release;
  }
}

function closedError(): Error {
  return new Error('the client is closed');
}

/**
 * Wraps the chunks as a response body. Creates a `Readable` only for a streamed response, because other
 * responses are read with `text` or `dump`.
 */
function bodyOf(chunks: EventStream, streaming = false): RawResponse['body'] {
  const text = async () => {
    let whole = '';
    for (let chunk = await chunks.next(); chunk !== undefined; chunk = await chunks.next()) whole += chunk;
    return whole;
  };
  const readers = { text, dump: async () => {} };
  const body = streaming ? Object.assign(Readable.from(bytesOf(chunks)), readers) : readers;
  return body as unknown as RawResponse['body']; // The cast is safe, because this package uses no other part of an unstreamed body.
}

async function* bytesOf(chunks: EventStream): AsyncGenerator<Buffer> {
  for (let chunk = await chunks.next(); chunk !== undefined; chunk = await chunks.next()) yield Buffer.from(chunk);
}
