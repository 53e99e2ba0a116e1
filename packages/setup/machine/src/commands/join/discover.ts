import { type ConnectionOptions, checkServerIdentity } from 'node:tls';
import { errorMessage, sleep } from '@flotilla/base';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import { pollMs } from '@flotilla/operations';
import { ConfigError, systemClock, withProgress } from '@flotilla/process';
import { connectTcp, FileTooLargeError, readLimitedAsync } from '@flotilla/system';
import type { BootstrapToken } from '../../config/tokens/bootstrap-token.ts';
import { type ClusterInfo, pinnedCas, signatureBy, verifyClusterInfo } from '../../config/tokens/cluster-info.ts';
import { admitAdvice } from '../../preflight/peer-ports.ts';
import { discoveryTimeoutMs, signatureWaitMs, slowDiscoveryTimeoutMs } from '../../waiting/limits.ts';

const path = '/api/v1/namespaces/kube-public/configmaps/cluster-info';

export interface Discovery {
  readonly info: ClusterInfo;
  /** The server's time from the unauthenticated Date header, if there is one. */
  readonly clusterMs: number | undefined;
}

interface ClusterInfoResponse {
  readonly data: Readonly<Record<string, string>>;
  readonly clusterMs: number | undefined;
}

/**
 * Token-based discovery of the API server and its CA. TLS verification is off; the response is
 * verified with the token and the pinned CA hashes instead.
 * @param endpoint `host:port`
 * @param ownAddress this machine's address, for the advice on firewalls
 * @throws ConfigError if the server is unreachable, the token is unknown, or verification fails
 */
export async function discoverCluster(
  endpoint: string,
  token: BootstrapToken,
  pins: readonly string[],
  ownAddress?: string,
): Promise<Discovery> {
  await checkListening(endpoint, ownAddress);

  const pool = poolWith({ rejectUnauthorized: false });
  let deadlineMs: number | undefined;
  try {
    for (;;) {
      const { data, clusterMs } = await withProgress(
        () => `Waiting for a response from ${endpoint}`,
        readClusterInfo(endpoint, pool),
      );
      deadlineMs ??= systemClock.monotonicMs() + signatureWaitMs;
      if (signatureBy(token, data) !== undefined) {
        const info = verifyClusterInfo(data, token, pins);
        if (pins.length > 0) await confirmOtherCas(endpoint, info, pinnedCas(info, pins), data);
        return { info, clusterMs };
      }

      if (systemClock.monotonicMs() > deadlineMs)
        throw new ConfigError(
          `the cluster at ${endpoint} does not know the token "${token.id}": it has expired or belongs to another cluster; ` +
            '"flotilla token create --print-join-command" on a control plane prints a new command',
        );
      await sleep(systemClock, pollMs);
    }
  } finally {
    pool.destroy();
  }
}

/**
 * Checks the CAs that are not pinned, because any holder of the token could have added one. It reads `cluster-info` again,
 * now from a server whose certificate a pinned CA has signed, and requires the same content.
 */
async function confirmOtherCas(
  endpoint: string,
  { ca }: ClusterInfo,
  pinned: readonly string[],
  data: ClusterInfoResponse['data'],
): Promise<void> {
  // Count PEM blocks of any type, because OpenSSL also trusts certificates with other labels.
  const areAllPinned = ca.match(/-----BEGIN/g)?.length === pinned.length;
  if (areAllPinned) return;

  const pool = poolWith({
    ca: [...pinned],
    allowPartialTrustChain: true,
    checkServerIdentity: (_, certificate) => checkServerIdentity('kubernetes.default.svc', certificate),
  });
  try {
    const verified = await readClusterInfo(endpoint, pool);
    if (verified.data['kubeconfig'] !== data['kubeconfig']) throw new Error('its CAs have changed');
  } catch (error) {
    throw new ConfigError(
      `${endpoint} lists a CA that is not pinned, and failed verification with the pinned one: ${errorMessage(error).split(';')[0]}; ` +
        'check the clock of this machine, and print a new command with "flotilla token create --print-join-command"',
    );
  } finally {
    pool.destroy();
  }
}

function poolWith(tls: ConnectionOptions): ConnectionPool {
  const timeoutMs = slowDiscoveryTimeoutMs;
  return new ConnectionPool({ dial: (url) => dial(url, { tls, timeoutMs }), timeoutMs, idleMs: timeoutMs });
}

/** Distinguishes a wrong address or a firewall, which should fail quickly, from a slow server. */
async function checkListening(endpoint: string, ownAddress: string | undefined): Promise<void> {
  const { hostname, port } = new URL(`https://${endpoint}`);
  const address = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 443) };
  try {
    (await connectTcp(address, discoveryTimeoutMs, systemClock)).destroy();
  } catch (error) {
    const mayBeFiltered = error instanceof Error && 'code' in error && ['ETIMEDOUT', 'EHOSTUNREACH'].includes(String(error.code));
    throw unreachable(endpoint, error, mayBeFiltered && ownAddress !== undefined ? `\n${admitAdvice(ownAddress)}` : '');
  }
}

function unreachable(endpoint: string, error: unknown, advice = ''): ConfigError {
  return new ConfigError(
    `cannot reach an API server at ${endpoint}: ${errorMessage(error)}; check the address, and that firewalls allow TCP port ${endpoint.split(':').at(-1)}${advice}`,
  );
}

async function readClusterInfo(endpoint: string, pool: ConnectionPool): Promise<ClusterInfoResponse> {
  const url = `https://${endpoint}${path}`;
  let code: number;
  let text: string;
  let date: string;
  try {
    const response = await pool.request({ origin: `https://${endpoint}`, path, method: 'GET' });
    code = response.statusCode;
    date = String(response.headers['date']);
    text = (await readLimitedAsync(`the response of ${endpoint}`, response.body)).toString();
  } catch (error) {
    if (error instanceof FileTooLargeError) throw error;
    throw unreachable(endpoint, error);
  }

  if (code === 200) {
    // The cast is safe, because the request was for a ConfigMap.
    const { data = {} } = JSON.parse(text) as { readonly data?: Readonly<Record<string, string>> };
    const clusterMs = Date.parse(date);
    return { data, clusterMs: Number.isNaN(clusterMs) ? undefined : clusterMs };
  }
  throw new ConfigError(
    `${url} returned status ${code}: machines cannot join this cluster; create it with "flotilla init", not "flotilla up"`,
  );
}
