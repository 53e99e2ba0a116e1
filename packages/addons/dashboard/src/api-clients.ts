import { createHash } from 'node:crypto';
import { ApiClient, type ApiClientOptions } from '@flotilla/client';
import type { KubeconfigSession } from './kubeconfig-session.ts';
import { apiClientsMax } from './limits.ts';
import type { Upstream } from './upstream.ts';

/**
 * One API client per user, so that a user's requests share connections. Beyond `apiClientsMax`, the
 * least recently used client is closed.
 */
export class ApiClients {
  readonly #upstream: Upstream;
  readonly #session: KubeconfigSession;
  readonly #options: Omit<ApiClientOptions, 'connection'>;
  /** Cached clients, in LRU order. */
  readonly #clients = new Map<string, ApiClient>();

  constructor(upstream: Upstream, session: KubeconfigSession, options: Omit<ApiClientOptions, 'connection'>) {
    this.#upstream = upstream;
    this.#session = session;
    this.#options = options;
  }

  /** @throws StatusError */
  of(token: string): ApiClient {
    const own = this.#session.clientOf(token);
    if (own !== undefined) return own;

    const key = createHash('sha256').update(token).digest('base64');
    const client = this.#clients.get(key) ?? new ApiClient({ ...this.#options, connection: this.#upstream.connectionAs(token) });
    this.#clients.delete(key);
    this.#clients.set(key, client);
    for (const [oldest, unused] of this.#clients) {
      if (this.#clients.size <= apiClientsMax) break;
      this.#clients.delete(oldest);
      void unused.close();
    }
    return client;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }
}
