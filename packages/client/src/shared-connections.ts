import type { ClientHttp2Stream } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import type { Clock } from '@flotilla/base';
import { dialHttp2 } from './dial-http2.js';
import { SharedConnection } from './shared-connection.js';

/**
 * HTTP/2 for answers without an end: one connection to a server carries them all, and further ones only what the server does not allow on it.
 * Each in a connection of its own would cost the two sides 130 KiB and a handshake.
 */
export class SharedConnections {
  readonly #clock: Clock;
  readonly #tls: ConnectionOptions;
  readonly #open = new Set<SharedConnection>();
  readonly #dialing = new Map<string, Promise<void>>();
  /** Servers, or proxies before them, that speak HTTP/1.1 alone. */
  readonly #others = new Set<string>();
  #closed = false;

  constructor(clock: Clock, tls: ConnectionOptions) {
    this.#clock = clock;
    this.#tls = tls;
  }

  /** @returns undefined for a server that does not speak HTTP/2. @throws when there is no connection to be had */
  async get(server: string, path: string, headers: Readonly<Record<string, string>>): Promise<ClientHttp2Stream | undefined> {
    while (server.startsWith('https:') && !this.#others.has(server)) {
      for (const connection of this.#open) {
        if (connection.server === server && connection.hasRoom()) return connection.get(path, headers);
      }
      await this.#dialed(server);
    }
    return undefined;
  }

  /** What is under way goes on, and then its connection ends. */
  retire(): void {
    for (const connection of this.#open) connection.retire();
  }

  /** Breaks off what is under way. */
  destroy(): void {
    this.#closed = true;
    for (const connection of this.#open) connection.destroy();
  }

  /** Whoever comes while a connection is being made waits for that one. */
  #dialed(server: string): Promise<void> {
    const known = this.#dialing.get(server);
    if (known !== undefined) return known;
    const dialing = this.#dial(server).finally(() => this.#dialing.delete(server));
    this.#dialing.set(server, dialing);
    return dialing;
  }

  async #dial(server: string): Promise<void> {
    if (this.#closed) throw new Error('the client is closed');
    const session = await dialHttp2(server, this.#tls, this.#clock);
    if (session === undefined) {
      this.#others.add(server);
      return;
    }
    const connection = new SharedConnection(server, session, this.#clock);
    this.#open.add(connection);
    session.once('close', () => this.#open.delete(connection));
    if (this.#closed) connection.destroy();
    // Or whoever waits for it would dial again at once, without end.
    if (!connection.hasRoom()) throw new Error('the server allows no HTTP/2 streams on a new connection');
  }
}
