import { Buckets, type Metrics, readHistogram } from '@flotilla/process';
import { exponentialBuckets, Gauge } from 'prom-client';
import type { DataPlane } from './dataplane/data-plane.js';

const secondsBuckets = exponentialBuckets(0.001, 2, 15);

/** How long changes take to be in force. @returns to be told of each pass */
export function syncTimes({ registry }: Metrics): (seconds: number) => void {
  const passes = new Buckets(secondsBuckets);
  const [name, help] = ['kubeproxy_sync_proxy_rules_duration_seconds', 'SyncProxyRules latency in seconds'];
  readHistogram({ name, help, buckets: secondsBuckets, registry }, () => [[{}, passes]]);
  return (seconds) => passes.observe(seconds);
}

/** Values are read at scrape time. */
export function registerMetrics(
  metrics: Metrics,
  proxier: { readonly stats: { readonly rules: number; readonly failed: number } },
  dataPlane: Pick<DataPlane, 'servesServiceRange'>,
): void {
  const gauge = (name: string, help: string, value: () => number) =>
    new Gauge({
      name,
      help,
      registers: [metrics.registry],
      collect() {
        this.set(value());
      },
    });
  gauge('kubeproxy_sync_proxy_rules_total', 'Number of rules in the last sync.', () => proxier.stats.rules);
  gauge('kubeproxy_sync_proxy_rules_failed', 'Number of rules that failed in the last sync.', () => proxier.stats.failed);
  gauge('kubeproxy_serves_service_range', '1 if this process serves the Service CIDR on its host.', () =>
    dataPlane.servesServiceRange ? 1 : 0,
  );
}
