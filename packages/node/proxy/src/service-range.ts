import { hasReason, resourceTypes } from '@flotilla/api';
import { errorMessage, ofFamily, sleep } from '@flotilla/base';
import type { ApiClient, InformerFactory } from '@flotilla/client';

const retryMs = 1_000;

/**
 * The ranges of the ServiceCIDR `kubernetes`; kube-proxy has no setting for them. Waits until the API responds.
 * @returns undefined when the cluster has no IPv4 range, or does not let the proxy list it
 * @throws the signal's reason
 */
export async function discoverServiceRange(client: ApiClient, signal: AbortSignal): Promise<string | undefined> {
  for (;;) {
    try {
      const { items } = await client.resource(resourceTypes.serviceCidrs).list({ signal });
      const cidrs = items.find(({ metadata }) => metadata.name === 'kubernetes')?.spec?.cidrs ?? [];
      return ofFamily(cidrs, 'IPv4') && cidrs.join();
    } catch (error) {
      if (hasReason(error, 'NotFound', 'Forbidden')) return undefined;
      client.log[hasReason(error, 'Unauthorized') ? 'warn' : 'debug'](
        { error: errorMessage(error) },
        'failed to list ServiceCIDRs',
      );
      await sleep(client.clock, retryMs, signal);
    }
  }
}

/** Reports the ranges of all ServiceCIDRs whenever one changes. */
export function watchServiceCidrs(factory: InformerFactory, changed: (cidrs: readonly string[]) => void): void {
  const informer = factory.informer(resourceTypes.serviceCidrs);
  const report = () => changed(informer.list().flatMap(({ spec }) => spec.cidrs ?? []));
  informer.addHandler({ added: report, updated: report, deleted: report });
}
