import { type Persisted, type Pod, quantityValue } from '@flotilla/api';
import { type ApiClient, keyOf } from '@flotilla/client';

/** Memory is only a detail, so the summary does not wait long for it. */
const timeoutMs = 3_000;

interface PodMetrics extends Pick<Persisted, 'metadata'> {
  readonly containers: readonly { readonly usage: { readonly memory: string } }[];
}

/** The working set of these pods, or undefined if none is measured. */
export type MemoryOf = (pods: readonly Persisted<Pod>[]) => number | undefined;

/** A cluster may have no metrics API, and a user may not read it. Nothing is measured then. */
export async function readPodMemory(client: ApiClient, namespace: string | undefined): Promise<MemoryOf> {
  const path = `/apis/metrics.k8s.io/v1beta1${namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`}/pods`;
  const bytesOf = ({ containers }: PodMetrics) => containers.reduce((sum, { usage }) => sum + quantityValue(usage.memory), 0);
  const measured = await client
    .request<{ readonly items: readonly PodMetrics[] }>({ method: 'GET', path, signal: AbortSignal.timeout(timeoutMs) })
    .then(({ items }) => new Map(items.map((item) => [keyOf(item), bytesOf(item)])))
    .catch(() => undefined);

  return (pods) => {
    const sizes = pods.flatMap((pod) => measured?.get(keyOf(pod)) ?? []);
    return sizes.length === 0 ? undefined : sizes.reduce((sum, bytes) => sum + bytes);
  };
}
