import type { ClientHttp2Session } from 'node:http2';
import { timerMsMax } from '@flotilla/base';
import type { Decoded, Encodable, Fields, Message } from '@flotilla/protobuf';
import { openConnection, type Target } from './connection.js';
import { exchange } from './exchange.js';
import { GrpcError } from './status.js';

/** One method of a service: `/runtime.v1.RuntimeService/Version`, with what it is asked and what it answers. */
export interface Method<Q extends Fields, A extends Fields> {
  readonly path: string;
  readonly request: Message<Q>;
  readonly response: Message<A>;
}

export interface CallOptions {
  /** Undefined: as long as it takes. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Calls methods of one gRPC server, without TLS. Connects when it is needed, and again: the server may go and come back meanwhile. */
export class GrpcClient {
  readonly #target: Target;
  readonly #headers: () => Readonly<Record<string, string>>;
  #connection: { readonly session: Promise<ClientHttp2Session>; readonly end: AbortController } | undefined;

  /** @param headers that a call which is made now sends along, as metadata */
  constructor(target: Target, headers: () => Readonly<Record<string, string>> = () => ({})) {
    this.#target = target;
    this.#headers = headers;
  }

  /** A method with one answer. @throws GrpcError; the signal's reason when that aborts */
  async call<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    request: Encodable<Message<Q>>,
    options: CallOptions = {},
  ): Promise<Decoded<Message<A>>> {
    const answers: Decoded<Message<A>>[] = [];
    for await (const answer of this.stream(method, request, options)) answers.push(answer); // to the end: the status comes last
    const [answer] = answers;
    if (answer === undefined) throw new GrpcError('Internal', 'cardinality violation: the server sent no message');
    return answer;
  }

  /** A method with any number of answers. @throws GrpcError; the signal's reason when that aborts */
  async *stream<Q extends Fields, A extends Fields>(
    { path, request: question, response }: Method<Q, A>,
    request: Encodable<Message<Q>>,
    { timeoutMs, signal }: CallOptions = {},
  ): AsyncGenerator<Decoded<Message<A>>, void, undefined> {
    const headers = this.#headers();
    const end = new AbortController();
    const abort = () => end.abort(signal?.reason);
    signal?.addEventListener('abort', abort, { once: true });
    if (signal?.aborted) abort();
    const late = () => end.abort(new GrpcError('DeadlineExceeded', 'context deadline exceeded'));
    const timer = timeoutMs === undefined ? undefined : setTimeout(late, Math.min(timeoutMs, timerMsMax));
    try {
      const session = await unlessAborted(this.#connected(), end.signal);
      const message = question.encode(request);
      for await (const answer of exchange(session, { path, headers, message }, end.signal)) yield response.decode(answer);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Calls that are under way fail. The client may be used again. */
  close(): void {
    this.#connection?.end.abort(new GrpcError('Canceled', 'grpc: the client connection is closing'));
    this.#connection?.session.then((session) => session.destroy()).catch(() => {});
    this.#connection = undefined;
  }

  /** All calls share one connection, and one attempt to get it. */
  async #connected(): Promise<ClientHttp2Session> {
    const before = this.#connection;
    const session = await before?.session.catch(() => undefined);
    if (session !== undefined && !session.closed && !session.destroyed) return session;
    if (this.#connection === before) {
      const end = new AbortController();
      this.#connection = { session: openConnection(this.#target, end.signal), end };
    }
    return (this.#connection ?? raise(new GrpcError('Canceled', 'grpc: the client connection is closing'))).session;
  }
}

function raise(error: Error): never {
  throw error;
}

function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener('abort', abort, { once: true });
    if (signal.aborted) abort();
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
