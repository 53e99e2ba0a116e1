import { createServer, type IncomingHttpHeaders, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { Decoded, Encodable, Fields, Message } from '../../index.js';
import type { Method } from '../client.js';
import { Deframer, frame } from '../frames.js';
import { GrpcError, numberOf } from '../status.js';

type Answer = (message: Buffer, send: (answer: Buffer) => void) => Promise<void>;

/** A gRPC server for tests. Methods that are not registered return `Unimplemented`. */
export class TestService {
  readonly #methods = new Map<string, Answer>();
  readonly #sessions = new Set<ServerHttp2Session>();
  #server = createServer();
  /** The names of the called methods, in order and without the service prefix. */
  readonly calls: string[] = [];
  /** The request headers of each call that the server received, in order. */
  readonly headers: IncomingHttpHeaders[] = [];

  /**
   * Registers a unary method.
   * @param answer the handler; a GrpcError that it throws becomes the status
   */
  on<Q extends Fields, A extends Fields>(
    { path, request, response }: Method<Q, A>,
    answer: (asked: Decoded<Message<Q>>) => Encodable<Message<A>> | Promise<Encodable<Message<A>>>,
  ): this {
    this.#methods.set(path, async (message, send) => send(response.encode(await answer(request.decode(message)))));
    return this;
  }

  /** Registers a server-streaming method. */
  onStream<Q extends Fields, A extends Fields>(
    { path, request, response }: Method<Q, A>,
    answer: (asked: Decoded<Message<Q>>) => AsyncIterable<Encodable<Message<A>>>,
  ): this {
    this.#methods.set(path, async (message, send) => {
      for await (const part of answer(request.decode(message))) send(response.encode(part));
    });
    return this;
  }

  /**
   * @param where a Unix socket path; if omitted, listens on a free port of 127.0.0.1
   * @returns the port, or 0 for a socket
   */
  async listen(where?: string): Promise<number> {
    this.#server = createServer();
    this.#server.on('session', (session) => {
      this.#sessions.add(session);
      session.on('error', () => session.destroy());
      session.on('close', () => this.#sessions.delete(session));
    });
    this.#server.on('stream', (stream, headers) => {
      this.headers.push(headers);
      this.#serve(stream, String(headers[':path']));
    });
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      if (where === undefined) this.#server.listen(0, '127.0.0.1', resolve);
      else this.#server.listen(where, resolve);
    });
    // The cast is safe, because the address of a TCP server is an AddressInfo.
    return where === undefined ? (this.#server.address() as AddressInfo).port : 0;
  }

  /** Aborts all calls and stops listening. The service can listen again. */
  close(): Promise<void> {
    for (const session of this.#sessions) session.destroy();
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }

  #serve(stream: ServerHttp2Stream, path: string): void {
    const frames = new Deframer();
    const messages: Buffer[] = [];
    stream.on('error', () => {}); // Ignore the error from a client that disconnects.
    stream.on('data', (chunk: Buffer) => messages.push(...frames.push(chunk)));
    stream.on('end', () => void this.#answer(stream, path, messages[0] ?? Buffer.alloc(0)));
  }

  async #answer(stream: ServerHttp2Stream, path: string, message: Buffer): Promise<void> {
    this.calls.push(path.slice(path.lastIndexOf('/') + 1));
    let failure: GrpcError | undefined;
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () =>
      stream.sendTrailers({
        'grpc-status': String(numberOf(failure?.code ?? 'OK')),
        ...(failure !== undefined && { 'grpc-message': encodeURIComponent(failure.details) }),
      }),
    );
    try {
      const method = this.#methods.get(path);
      if (method === undefined) throw new GrpcError('Unimplemented', `unknown method ${path}`);
      await method(message, (answer) => void stream.write(frame(answer)));
    } catch (error) {
      failure = error instanceof GrpcError ? error : new GrpcError('Unknown', String(error));
    }
    if (!stream.destroyed) stream.end();
  }
}
