import type { StoreCluster } from '@flotilla/e2e/harness/store-cluster.js';
import type { LoadResult } from '../measuring/load-result.js';
import { runGenerator as runGeneratorOf } from '../measuring/run-generator.js';
import { mebibyte } from '../measuring/units.js';
import type { FaceName } from './faces/face.js';
import type { GeneratorSpec } from './specs.js';

/** Raises the backend quota so that it does not stop a benchmark. */
export const largeQuotaFlags = [`--quota-backend-bytes=${8 * 1_024 * mebibyte}`];

const generator = new URL('./generator.js', import.meta.url);

export function runGenerator<Result>(spec: GeneratorSpec): Promise<Result> {
  return runGeneratorOf(generator, spec);
}

/**
 * The generator's connection settings. The leader comes first, so that a single connection goes to
 * the leader in every cluster.
 */
export async function targetOf(cluster: StoreCluster, face: FaceName, connections: number) {
  const { pids, tls, ca } = cluster;
  const { clientUrl: leader } = await cluster.leader();
  const endpoints = [leader, ...cluster.endpoints.filter((endpoint) => endpoint !== leader)];
  const secured = tls === undefined || ca === undefined ? {} : { credentials: { ca, cert: tls.cert, key: tls.key } };
  return { face, endpoints, pids, connections, ...secured };
}

/** Preloads the store by putting every key once, over the same protocol for Flotilla's store and etcd. */
export async function fill(cluster: StoreCluster, keys: number, valueBytes: number): Promise<void> {
  const times = { warmUpMs: 0, measureMs: 0 };
  const shape = { clients: 128, keys, valueBytes };
  await runGenerator<LoadResult>({
    kind: 'load',
    operation: 'fill',
    ...(await targetOf(cluster, 'grpc', 3)),
    ...shape,
    ...times,
  });
}
