import type { Socket } from 'node:net';
import type { Output } from './http2/output.js';

/**
 * Flushes sockets once per event loop turn, so that all of a connection's responses in that turn
 * take one system call.
 */
export class FlushScheduler {
  readonly traffic: { sentBytes: number };
  #pending: SocketOutput[] = [];

  /** @param traffic counts the bytes written to sockets */
  constructor(traffic: { sentBytes: number }) {
    this.traffic = traffic;
  }

  add(output: SocketOutput): void {
    if (this.#pending.push(output) === 1) setImmediate(() => this.#flush());
  }

  #flush(): void {
    const outputs = this.#pending;
    this.#pending = [];
    for (const output of outputs) output.flush();
  }
}

export class SocketOutput implements Output {
  readonly #socket: Socket;
  readonly #turns: FlushScheduler;
  #parts: Buffer[] = [];
  #bytes = 0;
  #ending = false;

  constructor(socket: Socket, turns: FlushScheduler) {
    this.#socket = socket;
    this.#turns = turns;
  }

  get unsentBytes(): number {
    return this.#bytes + this.#socket.writableLength;
  }

  write(bytes: Buffer): void {
    if (this.#parts.push(bytes) === 1 && !this.#ending) this.#turns.add(this);
    this.#bytes += bytes.length;
  }

  end(): void {
    this.#ending = true;
    this.#turns.add(this);
  }

  /** Writes all buffered bytes to the socket. */
  flush(): void {
    const [first] = this.#parts;
    if (first !== undefined) this.#socket.write(this.#parts.length === 1 ? first : Buffer.concat(this.#parts));
    this.#turns.traffic.sentBytes += this.#bytes;
    this.#parts = [];
    this.#bytes = 0;
    if (this.#ending) this.#socket.destroySoon();
  }
}
