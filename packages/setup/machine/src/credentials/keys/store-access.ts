import { defined, silentLogger } from '@flotilla/base';
import { certificateNames, type StateDir, storeOf } from '@flotilla/cluster';
import { systemClock, systemRandom } from '@flotilla/process';
import { type KeyValueStore, openDetected } from '@flotilla/store-client';
import { readLimited } from '@flotilla/system';

/**
 * Calls `use` with a client of the cluster's store. Each connection reads the TLS files again, as a rotation changes them.
 * @param members the addresses to connect to, instead of those that the API server uses
 */
export async function withStoreClient<T>(
  state: StateDir,
  use: (store: KeyValueStore) => Promise<T>,
  members?: readonly string[],
): Promise<T> {
  const { cluster } = defined(state.load(), 'the state directory has a cluster');
  const target = members === undefined ? cluster : { ...cluster, storeAddresses: members };
  const { endpoints, caFile, certFile, keyFile } = storeOf(target, state, certificateNames.storeClient, 'outside');

  const tls = () => {
    const files: { ca?: Buffer; cert?: Buffer; key?: Buffer } = {};
    if (caFile !== undefined) files.ca = readLimited(caFile);
    if (certFile !== undefined) files.cert = readLimited(certFile);
    if (keyFile !== undefined) files.key = readLimited(keyFile);
    return files;
  };

  const store = openDetected({ endpoints, tls, clock: systemClock, random: systemRandom, log: silentLogger });
  try {
    return await use(store);
  } finally {
    await store.close();
  }
}
