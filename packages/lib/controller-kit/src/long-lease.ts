/**
 * A leader without a standby holds a long Lease, because each renewal costs the store two synced writes. It still leads only for
 * `shortMs` after it has read the Lease. A candidate shortens the Lease to that duration, and then waits for it as for any other.
 *
 * The order that would go wrong: the leader reads, a candidate shortens, the leader is cut off and never learns of it, and the
 * candidate takes over. Reads are linearizable, so the read that found a long Lease was sent before the candidate's write. The
 * leader counts `shortMs` from that read and the candidate from its write, so the leader stops first. A candidate that does not
 * shorten, such as one of Kubernetes, waits for `longMs`, within which the leader has written or stopped.
 */
import type { Lease, Persisted } from '@flotilla/api';

export const longLease = {
  /** Kubernetes' default. Leaders and candidates of all releases must agree on it. */
  shortMs: 15_000,
  /** Leaves Kubernetes' default renew deadline for retries. */
  readPeriodMs: 5_000,
  /** The leader stops this long before a candidate can take over, which covers its cleanup. */
  marginMs: 1_000,
  /** Reads replace renewals for this long after a write. */
  writePeriodMs: 60_000,
  /** At least `writePeriodMs + shortMs`. */
  longMs: 75_000,
} as const;

/**
 * On a machine that is short of CPU time, a response can take longer than the usual Lease lasts. A lone leader that has seen a slow
 * one therefore holds a Lease that no candidate may shorten. It does so only for a while, because that delays its successor after a crash.
 */
export const patientLease = {
  slowResponseMs: 2_500,
  /** The leader holds it for this long after the last slow response. */
  heldMs: 300_000,
  durationMs: 60_000,
  /** Larger than that of a long Lease, because timers are late on such a machine. */
  marginMs: 5_000,
  writePeriodMs: 5_000,
  requestMs: 25_000,
} as const;

/** Names the holder that allows it, because other implementations keep the annotations when they take a Lease over. */
const mayShortenAnnotation = 'flotilla.local/may-shorten-lease-of';

export function isLongLease(lease: Lease | undefined): boolean {
  const { holderIdentity, leaseDurationSeconds = 0 } = lease?.spec ?? {};
  if (!holderIdentity || leaseDurationSeconds * 1_000 <= longLease.shortMs) return false;
  return lease?.metadata.annotations?.[mayShortenAnnotation] === holderIdentity;
}

/** Returns the Lease with the annotation that lets candidates shorten it while `identity` holds it. */
export function allowShortening(lease: Persisted<Lease>, identity: string): Persisted<Lease> {
  const annotations = { ...lease.metadata.annotations, [mayShortenAnnotation]: identity };
  return { ...lease, metadata: { ...lease.metadata, annotations } };
}

export function forbidShortening(lease: Persisted<Lease>): Persisted<Lease> {
  const { [mayShortenAnnotation]: _, ...annotations } = lease.metadata.annotations ?? {};
  return { ...lease, metadata: { ...lease.metadata, annotations } };
}
