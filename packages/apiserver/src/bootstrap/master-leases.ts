import { type KeyValueStore, prefixEnd } from '@flotilla/store-client';
import { apiServerLeaseTtlSeconds } from '../limits.js';

const folder = '/masterleases/';

/** Which API servers live: each keeps a key with its address in the store, which a lease removes when the server dies. */
export class MasterLeases {
  readonly #store: KeyValueStore;
  readonly #prefix: string;
  readonly #address: string;
  #lease: bigint | undefined;

  /** @param prefix of the store, such as `/registry` */
  constructor(store: KeyValueStore, prefix: string, address: string) {
    this.#store = store;
    this.#prefix = prefix;
    this.#address = address;
  }

  /** Renews this server's lease. @returns false if it had none, or it had expired */
  async renew(): Promise<boolean> {
    if (this.#lease !== undefined && (await this.#store.leaseKeepAlive(this.#lease)) > 0) return true;
    const { id } = await this.#store.leaseGrant(apiServerLeaseTtlSeconds);
    const value = JSON.stringify({
      kind: 'Endpoints',
      apiVersion: 'v1',
      metadata: {},
      subsets: [{ addresses: [{ ip: this.#address }], ports: null }],
    });
    await this.#store.put({
      key: Buffer.from(`${this.#prefix}${folder}${this.#address}`),
      value: Buffer.from(value),
      lease: id,
    });
    this.#lease = id;
    return false;
  }

  /** Calls `onRemoved` whenever a server's key disappears, until the signal aborts or the watch ends. */
  async watchRemovals(onRemoved: () => void, signal: AbortSignal): Promise<void> {
    const key = Buffer.from(this.#prefix + folder);
    const watch = this.#store.watch({ key, rangeEnd: prefixEnd(key), filters: ['noput'] });
    const cancel = () => watch.cancel();
    signal.addEventListener('abort', cancel, { once: true });
    try {
      for await (const { events } of watch) if (events.length > 0) onRemoved();
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  }

  /** The addresses of the servers that live, sorted. */
  list(): Promise<readonly string[]> {
    return livingServers(this.#store, this.#prefix);
  }

  /** Says that this server is about to stop. */
  async remove(): Promise<void> {
    if (this.#lease === undefined) return;
    const lease = this.#lease;
    this.#lease = undefined;
    await this.#store.leaseRevoke(lease);
  }
}

/** The addresses of the API servers that live, sorted. @param prefix of the store, such as `/registry` */
export async function livingServers(store: Pick<KeyValueStore, 'range'>, prefix: string): Promise<readonly string[]> {
  const under = Buffer.from(prefix + folder);
  const { kvs } = await store.range({ key: under, rangeEnd: prefixEnd(under), keysOnly: true });
  return kvs.map(({ key }) => Buffer.from(key).toString('utf8').slice(under.length)).sort();
}
