import { existsSync } from 'node:fs';
import { errorMessage } from '@flotilla/base';
import {
  cert,
  certificateNames,
  clusterOf,
  type ExternalStore,
  hasStoreMember,
  key,
  type Machine,
  type StateDir,
  storeOf,
} from '@flotilla/cluster';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import { systemClock } from '@flotilla/process';
import { connectTcp, readLimited } from '@flotilla/system';
import { discoveryTimeoutMs } from '../waiting/limits.ts';
import type { Check } from './check.ts';

/**
 * The checks for a control plane whose store runs elsewhere.
 * @param isFirst the first control plane must already have the store's TLS files; the others
 *   download them
 */
export function storeChecks(state: StateDir, machine: Machine, isFirst: boolean): readonly Check[] {
  if (!machine.controlPlane || hasStoreMember(machine)) return [];

  const store = storeOf(clusterOf(machine), state, certificateNames.apiserverStoreClient);
  const isOurs = machine.settings.storeHosts !== undefined;
  const required = isOurs ? [cert(state, certificateNames.storeCa), key(state, certificateNames.storeCa)] : filesOf(store);
  const advice = isOurs ? 'copy it from pki/ of a store host' : "copy it from the etcd cluster's certificates";
  return [
    {
      name: 'ExternalEtcdClientCertificates',
      problem() {
        const missing = isFirst ? required.find((file) => !existsSync(file)) : undefined;
        return missing && `${missing} does not exist; ${advice}`;
      },
    },
    {
      name: 'ExternalEtcdVersion',
      async problem() {
        const problems = await Promise.all(store.endpoints.map((endpoint) => endpointProblem(endpoint, store)));
        if (problems.includes(undefined)) return undefined;
        return `no etcd endpoint responds (${problems.join('; ')}); start etcd, or correct the endpoints and certificates`;
      },
    },
  ];
}

function filesOf({ caFile, certFile, keyFile }: ExternalStore): readonly string[] {
  return [caFile, certFile, keyFile].flatMap((file) => file ?? []);
}

/** Requests etcd's `/version`. Without the TLS files, only tests the TCP connection. */
async function endpointProblem(endpoint: string, store: ExternalStore): Promise<string | undefined> {
  const url = new URL('/version', endpoint);
  try {
    if (!filesOf(store).every((file) => existsSync(file))) {
      const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
      (await connectTcp({ host: url.hostname, port }, discoveryTimeoutMs, systemClock)).destroy();
      return undefined;
    }
    const { statusCode } = await getFromStore(url, store);
    return statusCode === 200 ? undefined : `${url}: status ${statusCode}`;
  } catch (error) {
    return `${endpoint}: ${errorMessage(error).trim()}`;
  }
}

/** Requests a page of a store member with the store's TLS files. */
export async function getFromStore(
  url: URL,
  store: ExternalStore,
): Promise<{ readonly statusCode: number; readonly text: string }> {
  const [ca, cert, key] = [store.caFile, store.certFile, store.keyFile].map((file) => file && readLimited(file).toString());
  const timeoutMs = discoveryTimeoutMs;
  const pool = new ConnectionPool({
    dial: (to) => dial(to, { tls: { ca, cert, key }, timeoutMs }),
    timeoutMs,
    idleMs: timeoutMs,
  });
  try {
    const { statusCode, body } = await pool.request({ origin: url.origin, path: url.pathname + url.search, method: 'GET' });
    return { statusCode, text: await body.text() };
  } finally {
    pool.destroy();
  }
}
