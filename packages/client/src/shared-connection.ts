import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import type { Cancel, Clock } from '@flotilla/base';
import { keepAliveMs, watchPingMs, watchTimeoutSecondsMax } from './limits.js';

/** One HTTP/2 connection with any number of answers without an end. It is closed when it has not had one for a while, and keeps no process alive until then. */
export class SharedConnection {
  readonly server: string;
  readonly #session: ClientHttp2Session;
  readonly #clock: Clock;
  /** After it, new answers come over a new connection, so that load spreads again after a server came back. */
  readonly #freshUntilMs: number;
  #streams = 0;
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
    return !closed && !destroyed && this.#streams < streamsMax && this.#clock.monotonicMs() < this.#freshUntilMs;
  }

  get(path: string, headers: Readonly<Record<string, string>>): ClientHttp2Stream {
    const stream = this.#session.request({ ...headers, ':path': path });
    if (this.#streams === 0) this.#wake();
    this.#streams += 1;
    stream.once('close', () => {
      this.#streams -= 1;
      if (this.#streams === 0) this.#rest();
    });
    return stream;
  }

  retire(): void {
    this.#session.close();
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
  }

  /** A server that vanished without a word (power, network) is found out by its silence. */
  #ping(): void {
    let answered = false;
    this.#session.ping(() => {
      answered = true;
    });
    this.#cancelPing = this.#clock.after(watchPingMs, () => {
      if (answered) this.#ping();
      else this.#session.destroy(new Error(`the server did not respond to a ping within ${watchPingMs} ms`));
    });
  }
}
