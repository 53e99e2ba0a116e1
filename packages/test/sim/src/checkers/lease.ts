import { assert } from '@flotilla/base';
import { decodeCommand } from '@flotilla/mvcc';
import type { CommittedCommand } from './kv.js';

/** A committed command, and the simulation time at which any member first applied it. */
export interface TimedCommand extends CommittedCommand {
  readonly atMs: number;
}

export interface LeaseLimits {
  /** The rates of the fastest and the slowest clock, relative to simulation time. */
  readonly clockRateMax: number;
  readonly clockRateMin: number;
  /** The maximum delay of an expiry after it is due, in a healthy cluster. */
  readonly graceMs: number;
}

interface Span {
  readonly ttlMs: number;
  renewals: number;
  /** When any member first applied the lease's latest grant or renewal. */
  sinceMs: number;
}

/**
 * Checks that no lease expires early: its full TTL, measured on the cluster's fastest clock, must
 * pass after any member first applied its last renewal. (An acknowledged renewal has been applied.)
 * Also checks that every lease eventually expires.
 * @param commands in log order
 * @param stableSinceMs the time since which there have been no faults and no leader changes
 * @throws AssertionError
 */
export function checkLeases(commands: readonly TimedCommand[], stableSinceMs: number, endMs: number, limits: LeaseLimits): void {
  const leases = new Map<bigint, Span>();
  for (const { command, atMs, index } of commands) {
    const decoded = decodeCommand(command);
    if ('leaseGrant' in decoded) {
      const { id, ttlSeconds } = decoded.leaseGrant;
      if (!leases.has(id)) leases.set(id, { ttlMs: ttlSeconds * 1_000, renewals: 0, sinceMs: atMs });
    } else if ('leaseKeepAlive' in decoded) {
      const lease = leases.get(decoded.leaseKeepAlive.id);
      if (lease === undefined) continue;
      lease.renewals++;
      lease.sinceMs = atMs;
    } else if ('leaseRevoke' in decoded) leases.delete(decoded.leaseRevoke.id);
    else if ('leaseExpire' in decoded) {
      const { id, renewals } = decoded.leaseExpire;
      const lease = leases.get(id);
      if (lease?.renewals !== renewals) continue;
      const livedMs = atMs - lease.sinceMs;
      const dueMs = lease.ttlMs / limits.clockRateMax;
      // Allow 1 ms for rounding.
      assert(livedMs > dueMs - 1, `lease: ${id} expired after ${livedMs} ms of at least ${dueMs} (entry ${index})`);
      leases.delete(id);
    }
  }
  for (const [id, { ttlMs, sinceMs }] of leases) {
    const lastMs = Math.max(sinceMs, stableSinceMs) + ttlMs / limits.clockRateMin + limits.graceMs;
    assert(endMs <= lastMs, `lease: ${id} should have expired by ${lastMs}, and is there at ${endMs}`);
  }
}
