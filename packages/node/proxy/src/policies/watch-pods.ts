import { hasReason, networkPods, type Pod, type ResourceType, resourceTypes } from '@flotilla/api';
import { sleep } from '@flotilla/base';
import type { ApiClient, Informer, InformerFactory } from '@flotilla/client';

const retryMs = 1_000;
/**
 * How often a proxy that watches full Pods checks whether the API server now offers `networkpods`, Flotilla's
 * reduced view of Pods. An upgrade may add it.
 */
const recheckMs = 10_000;

interface PodWatch {
  readonly client: ApiClient;
  readonly factory: InformerFactory;
  readonly fieldSelector?: string;
  readonly signal: AbortSignal;
  /** Called with the initial informer, and again with each replacement. */
  use(pods: Informer<Pod>): void;
}

/**
 * Watches `networkpods`, Flotilla's reduced view of Pods, or full Pods while the API server does not offer
 * that view to this proxy.
 */
export function watchPods({ client, factory, fieldSelector, signal, use }: PodWatch): void {
  let type: ResourceType<Pod> = networkPods;
  let informer = factory.informer(type, { fieldSelector });
  use(informer);
  const choose = async () => {
    for (;;) {
      const usable = await usableType(client, signal);
      if (usable !== undefined && usable !== type) {
        factory.release(informer);
        type = usable;
        informer = factory.informer(type, { fieldSelector });
        use(informer);
      }
      if (usable === networkPods) return;
      await sleep(client.clock, usable === undefined ? retryMs : recheckMs, signal);
    }
  };
  choose().catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}

/**
 * Chooses the resource to watch: the reduced `networkpods` view if this proxy can list it, or full Pods if it
 * is missing or forbidden.
 * @returns undefined after any other error, such as an unreachable API server
 */
async function usableType(client: ApiClient, signal: AbortSignal): Promise<ResourceType<Pod> | undefined> {
  try {
    await client.resource(networkPods).list({ limit: 1, signal });
    return networkPods;
  } catch (error) {
    return hasReason(error, 'NotFound', 'Forbidden') ? resourceTypes.pods : undefined;
  }
}
