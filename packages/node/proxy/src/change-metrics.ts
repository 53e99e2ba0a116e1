import type { EndpointSlice, Service } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { Informer } from '@flotilla/client';
import { Buckets, type Metrics, readHistogram } from '@flotilla/process';
import { Counter, Gauge } from 'prom-client';

const triggerAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';
const buckets = [0.25, 0.5, 1, 2, 3, 5, 10, 20, 30, 60, 120, 300];

/** kube-proxy's metrics about changes of Services and EndpointSlices, and how long they take to be in effect. */
export class ChangeMetrics {
  readonly #clock: Pick<Clock, 'wallMs'>;
  readonly #startMs: number;
  readonly #counts: Readonly<Record<'service' | 'endpoint', { readonly total: Counter; readonly pending: Gauge }>>;
  readonly #latency = new Buckets(buckets);
  #triggersMs: number[] = [];

  constructor({ registry }: Metrics, clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock;
    this.#startMs = clock.wallMs();
    const counts = (kind: string) => {
      const name = `kubeproxy_sync_proxy_rules_${kind}_changes`;
      const registers = [registry];
      return {
        total: new Counter({ name: `${name}_total`, help: `Number of ${kind} changes.`, registers }),
        pending: new Gauge({ name: `${name}_pending`, help: `Number of ${kind} changes that wait for a sync.`, registers }),
      };
    };
    this.#counts = { service: counts('service'), endpoint: counts('endpoint') };
    const help = 'Time from a change of a pod or Service until its rules are in effect.';
    readHistogram({ name: 'kubeproxy_network_programming_duration_seconds', help, buckets, registry }, () => [
      [{}, this.#latency],
    ]);
  }

  watch(services: Informer<Service>, slices: Informer<EndpointSlice>): void {
    const onService = () => this.changed('service');
    services.addHandler({ added: onService, updated: onService, deleted: onService });
    slices.addHandler({
      added: (slice) => this.changed('endpoint', slice),
      updated: (_, slice) => this.changed('endpoint', slice),
      deleted: () => this.changed('endpoint'),
    });
  }

  /** @param slice an EndpointSlice that was added or updated */
  changed(kind: 'service' | 'endpoint', slice?: Pick<EndpointSlice, 'metadata'>): void {
    this.#counts[kind].total.inc();
    this.#counts[kind].pending.inc();
    const triggerMs = Date.parse(slice?.metadata.annotations?.[triggerAnnotation] ?? '');
    // The initial list has changes that an earlier process applied.
    if (triggerMs >= this.#startMs) this.#triggersMs.push(triggerMs);
  }

  /** @returns a function to call if the sync that starts now succeeds */
  startSync(): () => void {
    const triggersMs = this.#triggersMs;
    this.#triggersMs = [];
    for (const { pending } of Object.values(this.#counts)) pending.set(0);
    return () => {
      for (const triggerMs of triggersMs) this.#latency.observe(Math.max(0, this.#clock.wallMs() - triggerMs) / 1_000);
    };
  }
}
