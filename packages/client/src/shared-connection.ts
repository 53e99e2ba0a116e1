import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import type { Cancel, Clock } from '@flotilla/base';
import { connectTimeoutMs, keepAliveMs, watchPingMs, watchTimeoutSecondsMax } from './limits.js';

/** One HTTP/2 connection with any number of answers without an end. It is closed when it has not had one for a while, and keeps no process alive until then. */
export class SharedConnection {
  readonly server: string;
  readonly #session: ClientHttp2Session;
  readonly #clock: Clock;
  /** After it, new answers come over a new connection, so that load spreads again after a server came back. */
  readonly #freshUntilMs: number;
  #streams = 0;
  #retired = false;
  #cancelPing: Cancel = () => {};

  constructor(server: string, session: ClientHttp2Session, clock: Clock) {
    this.server = server;
    this.#session = session;
    this.#clock = clock;
    this.#freshUntilMs = clock.monotonicMs() + watchTimeoutSecondsMax * 1_000;
    session.once('close', () => this.#cancelPing());
    session.on('timeout', () => this.#streams === 0 && session.close());
    this.#rest();
  }

  hasRoom(): boolean {
    const { closed, destroyed, remoteSettings } = this.#session;
    const streamsMax = remoteSettings.maxConcurrentStreams ?? Number.POSITIVE_INFINITY;
    if (this.#retired || closed || destroyed) return false;
    return this.#streams < streamsMax && this.#clock.monotonicMs() < this.#freshUntilMs;
  }

  get(path: string, headers: Readonly<Record<string, string>>): ClientHttp2Stream {
    const stream = this.#session.request({ ...headers, ':path': path });
    if (this.#streams === 0) this.#wake();
    this.#streams += 1;
    const cancelTimeout = this.#clock.after(connectTimeoutMs, () => {
      this.retire(); // whatever is at its other end, the next request tries a new connection
      stream.destroy(new Error(`no response within ${connectTimeoutMs} ms`));
    });
    stream.once('response', cancelTimeout); // a watch may be silent
    stream.once('close', () => {
      cancelTimeout();
      this.#streams -= 1;
      if (this.#streams === 0) this.#rest();
    });
    return stream;
  }

  /** Takes no new requests. The session stays open until its streams end, because Node.js sends no pings on a closing one. */
  retire(): void {
    this.#retired = true;
    if (this.#streams === 0) this.#session.close();
  }

  destroy(): void {
    this.#session.destroy();
  }

  #wake(): void {
    this.#session.setTimeout(0);
    this.#session.ref();
    this.#ping();
  }

  #rest(): void {
    this.#cancelPing();
    if (this.#session.destroyed) return;
    this.#session.unref();
    this.#session.setTimeout(keepAliveMs);
    if (this.#retired) this.#session.close();
  }

  /** A server that vanished without a word (power, network) is found out by its silence. */
  #ping(): void {
    let answered = false;
    // After the server's GOAWAY, Node.js cancels every ping. That is no response, so the streams move to a connection that can be checked.
    this.#session.ping((error) => {
      answered = error === null;
    });
    this.#cancelPing = this.#clock.after(watchPingMs, () => {
      if (answered) this.#ping();
      else this.#session.destroy(new Error(`the server did not respond to a ping within ${watchPingMs} ms`));
    });
  }
}
