import { resourceTypes, StatusError } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** A store revision and its time. */
export interface Moment {
  readonly revision: number;
  readonly atMs: number;
  /** Whether this is the oldest kept revision, in place of an earlier one that was asked for. */
  readonly isOldest: boolean;
}

/** The Leases of the control plane and the nodes. Those of users may hold any time. */
const clockNamespaces: readonly string[] = ['kube-system', 'kube-node-lease'];

/**
 * Finds the last revision before a time by binary search, since the API cannot look up times.
 * @param timeOf returns a revision's time, or undefined if it is compacted or precedes the first known time
 */
export async function revisionBefore(
  momentMs: number,
  newest: Omit<Moment, 'isOldest'>,
  timeOf: (revision: number) => Promise<number | undefined>,
): Promise<Moment> {
  let low = 1;
  let high = newest.revision;
  let later = newest;
  let earlier: typeof later | undefined;
  while (low <= high) {
    const middle = Math.floor((low + high) / 2);
    const atMs = await timeOf(middle);
    if (atMs === undefined) low = middle + 1;
    else if (atMs > momentMs) {
      later = { revision: middle, atMs };
      high = middle - 1;
    } else {
      earlier = { revision: middle, atMs };
      low = middle + 1;
    }
  }
  return { ...(earlier ?? later), isOldest: earlier === undefined };
}

/**
 * Estimates a revision's time from the latest Lease renewal; a cluster always renews some Lease.
 * @param client the dashboard's own, because few users may read those Leases
 * @returns undefined if the revision is compacted, or precedes the first Lease
 * @throws StatusError
 */
export async function timeOfRevision(client: ApiClient, revision: number): Promise<number | undefined> {
  try {
    const leases = client.resource(resourceTypes.leases);
    const { items } = await leases.list({ resourceVersion: String(revision), resourceVersionMatch: 'Exact' });
    const times = items
      .filter(({ metadata }) => clockNamespaces.includes(metadata.namespace ?? ''))
      .flatMap(({ spec }) => (spec?.renewTime ? [Date.parse(spec.renewTime)] : []));
    return times.length === 0 ? undefined : Math.max(...times);
  } catch (error) {
    if (error instanceof StatusError && [400, 410].includes(error.code)) return undefined;
    throw error;
  }
}

/** @throws StatusError */
export async function momentAt(client: ApiClient, momentMs: number): Promise<Moment> {
  const { metadata } = await client.resource(resourceTypes.leases).list({ limit: 1 });
  const newest = { revision: Number(metadata.resourceVersion), atMs: client.clock.wallMs() };
  return revisionBefore(momentMs, newest, (revision) => timeOfRevision(client, revision));
}
