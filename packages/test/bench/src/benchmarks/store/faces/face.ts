/** Client TLS credentials, in PEM. */
export interface Credentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface FaceOptions {
  readonly endpoints: readonly string[];
  /** Connections, spread over the endpoints. */
  readonly connections: number;
  readonly credentials: Credentials | undefined;
  /** Whether each connection fails over to another endpoint when its own is lost. */
  readonly failOver?: boolean;
}

/**
 * The store operations that the load generator uses, over any protocol. A call rejects unless it is
 * acknowledged.
 */
export interface Face {
  /**
   * Writes one key.
   * @param client the simulated client's index, which selects the connection
   */
  put(client: number, key: Uint8Array, value: Uint8Array): Promise<void>;
  /** A linearizable read of one key. */
  range(client: number, key: Uint8Array): Promise<void>;
  /**
   * One transaction: if the key's mod_revision is still the given one (0: no such key), put.
   * @returns the mod_revision that the key has now
   */
  compareAndSwap(client: number, key: Uint8Array, modRevision: number, value: Uint8Array): Promise<number>;
  /**
   * Watches all keys with the prefix, and resolves once the watch is established.
   * @param onValue is called for each put
   */
  watch(client: number, prefix: Uint8Array, onValue: (value: Uint8Array) => void): Promise<void>;
  close(): Promise<void>;
}

export const faceNames = ['native', 'grpc', 'json'] as const;
export type FaceName = (typeof faceNames)[number];
