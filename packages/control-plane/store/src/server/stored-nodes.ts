import { type MvccStore, prefixEnd } from '@flotilla/mvcc';
import type { NodeAddresses } from '@flotilla/process';

const key = Buffer.from('/registry/minions/');

/**
 * The Nodes among the store's own keys, whose addresses may read its metrics. A member has no credentials for the API, and on a
 * dedicated machine nothing else knows the cluster. Nodes that are encrypted, or stored as protobuf, are skipped.
 */
export function storedNodes(store: Pick<MvccStore, 'range'>): readonly NodeAddresses[] {
  return store.range({ key, rangeEnd: prefixEnd(key) }).kvs.flatMap(({ value }) => {
    try {
      const { spec, status }: NodeAddresses = JSON.parse(Buffer.from(value).toString());
      return { spec, status };
    } catch {
      return [];
    }
  });
}
