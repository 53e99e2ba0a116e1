import { type ApiClient, type ConnectionConfig, sameConnection } from '@flotilla/client';

/** Keeps a loop's connection between its rounds, because a TLS handshake costs both sides more than a round's requests. */
export class KeptClient {
  readonly #connect: (connection: ConnectionConfig) => ApiClient;
  #kept: { readonly connection: ConnectionConfig; readonly client: ApiClient } | undefined;

  constructor(connect: (connection: ConnectionConfig) => ApiClient) {
    this.#connect = connect;
  }

  /** Connects again if the servers or credentials have changed, or the previous round has failed. */
  async use(connection: ConnectionConfig, round: (client: ApiClient) => Promise<void>): Promise<void> {
    if (this.#kept !== undefined && !sameConnection(this.#kept.connection, connection)) await this.close();
    this.#kept ??= { connection, client: this.#connect(connection) };
    try {
      await round(this.#kept.client);
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    const client = this.#kept?.client;
    this.#kept = undefined;
    await client?.close();
  }
}
