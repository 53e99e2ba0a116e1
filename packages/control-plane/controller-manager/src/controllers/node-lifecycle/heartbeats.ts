import type { Lease, Node, Persisted } from '@flotilla/api';
import type { Clock } from '@flotilla/base';

interface Seen {
  readonly renewTime: string | undefined;
  readonly heartbeat: string | undefined;
  readonly atMs: number;
}

/**
 * Tracks each node's last heartbeat on the local clock. Timestamps from a kubelet are only compared
 * with its earlier ones, because its clock may be skewed. Unlike in Kubernetes, a Lease renewal counts even if that clock was set back.
 */
export class Heartbeats {
  readonly #clock: Clock;
  readonly #seen = new Map<string, Seen>();
  readonly #isLost: (nodeName: string) => boolean;

  /** @param isLost returns true for a node to treat as unresponsive regardless of its last heartbeat */
  constructor(clock: Clock, isLost: (nodeName: string) => boolean = () => false) {
    this.#clock = clock;
    this.#isLost = isLost;
  }

  /**
   * Records the renew time of a node's Lease.
   * @returns true if this is a new heartbeat
   */
  seeLease(lease: Persisted<Lease>): boolean {
    const old = this.#seen.get(lease.metadata.name);
    return this.#see(lease.metadata.name, { renewTime: lease.spec?.renewTime, heartbeat: old?.heartbeat });
  }

  /** Starts a new node's grace period, even if a Lease of its name was seen earlier. */
  register(node: Persisted<Node>): void {
    const { name } = node.metadata;
    const old = this.#seen.get(name);
    if (old !== undefined) this.#seen.set(name, { ...old, atMs: this.#clock.monotonicMs() });
    this.seeNode(node);
  }

  seeNode(node: Persisted<Node>): boolean {
    const old = this.#seen.get(node.metadata.name);
    const ready = node.status?.conditions?.find(({ type }) => type === 'Ready');
    return this.#see(node.metadata.name, { renewTime: old?.renewTime, heartbeat: ready?.lastHeartbeatTime });
  }

  /**
   * The time since the last heartbeat. It is 0 for a node that was never seen, so that every node
   * gets the full grace period after a failover.
   */
  silentMs(nodeName: string): number {
    if (this.#isLost(nodeName)) return Number.POSITIVE_INFINITY;
    const seen = this.#seen.get(nodeName);
    return seen === undefined ? 0 : this.#clock.monotonicMs() - seen.atMs;
  }

  forget(nodeName: string): void {
    this.#seen.delete(nodeName);
  }

  /** Restarts every node's grace period. Call it when the controller starts to run as leader, and after a full disruption. */
  restart(): void {
    const atMs = this.#clock.monotonicMs();
    for (const [name, seen] of this.#seen) this.#seen.set(name, { ...seen, atMs });
  }

  #see(name: string, next: Omit<Seen, 'atMs'>): boolean {
    const old = this.#seen.get(name);
    if (old !== undefined && old.renewTime === next.renewTime && old.heartbeat === next.heartbeat) return false;
    this.#seen.set(name, { ...next, atMs: this.#clock.monotonicMs() });
    return true;
  }
}
