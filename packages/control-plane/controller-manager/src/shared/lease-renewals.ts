import { type Lease, nodeLeaseNamespace, type Persisted, resourceTypes } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { type ApiClient, type Informer, InformerFactory } from '@flotilla/client';

/** Kubelets renew every 10 s. If none does for this long, the fault is in the API or in this process's watch. */
const outageMs = 15_000;

/**
 * Measures for how long a node has not renewed its Lease while other nodes did. All times are of the local clock.
 * A standby measures too, so that it need not start again when the leader is lost along with its node.
 */
export class LeaseRenewals {
  readonly #clock: Clock;
  readonly #seen = new Map<string, { readonly renewTime: string | undefined; readonly atMs: number }>();
  /** When any node last renewed. */
  #latestMs = Number.NEGATIVE_INFINITY;
  #outageEndMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Follows the node Leases with a watch of its own, until the signal aborts. */
  watch(client: ApiClient, signal: AbortSignal): Promise<void> {
    const informers = new InformerFactory(client);
    this.follow(informers.informer(resourceTypes.leases, { namespace: nodeLeaseNamespace }));
    return informers.run(signal);
  }

  follow(leases: Informer<Lease>): void {
    leases.addHandler({
      added: (lease) => this.see(lease),
      updated: (_before, lease) => this.see(lease),
      deleted: (lease) => void this.#seen.delete(lease.metadata.name),
    });
  }

  see({ metadata, spec }: Persisted<Lease>): void {
    const old = this.#seen.get(metadata.name);
    if (old !== undefined && old.renewTime === spec?.renewTime) return;
    const atMs = this.#clock.monotonicMs();
    if (this.isOutage()) this.#outageEndMs = atMs;
    this.#latestMs = atMs;
    this.#seen.set(metadata.name, { renewTime: spec?.renewTime, atMs });
  }

  /** Ends a node's silence, for a heartbeat other than a renewal. */
  reset(nodeName: string): void {
    const seen = this.#seen.get(nodeName);
    if (seen !== undefined) this.#seen.set(nodeName, { ...seen, atMs: this.#clock.monotonicMs() });
  }

  /** The time in the node's Lease, which is of that node's clock. */
  renewTimeOf(nodeName: string): string | undefined {
    return this.#seen.get(nodeName)?.renewTime;
  }

  hasRenewedWithin(nodeName: string, ms: number): boolean {
    const seen = this.#seen.get(nodeName);
    return seen !== undefined && this.#clock.monotonicMs() - seen.atMs < ms;
  }

  /** It is 0 for a node without a Lease, and during an outage, after which it starts again. */
  silentMs(nodeName: string): number {
    const seen = this.#seen.get(nodeName);
    if (seen === undefined || this.isOutage()) return 0;
    return this.#clock.monotonicMs() - Math.max(seen.atMs, this.#outageEndMs);
  }

  /** Whether no node renews its Lease. */
  isOutage(): boolean {
    return this.#clock.monotonicMs() - this.#latestMs > outageMs;
  }
}
