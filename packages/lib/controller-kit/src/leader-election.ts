import { randomUUID } from 'node:crypto';
import type { Lease } from '@flotilla/api';
import type { ResourceClient } from '@flotilla/client';
import { LeaderElector, type LeaderElectorOptions } from './leader-elector.js';
import { leaseLock } from './lease-lock.js';

export interface LeaderElectionOptions extends Omit<LeaderElectorOptions, 'lock' | 'identity'> {
  /** If false, this process leads immediately, without an election. */
  readonly enabled: boolean;
  readonly leases: ResourceClient<Lease>;
  /** The name of the Lease in kube-system that the candidates share. */
  readonly leaseName: string;
  /** Override `leaseName` and kube-system, as `--leader-elect-resource-name` and `-namespace` do. */
  readonly resourceName?: string;
  readonly resourceNamespace?: string;
  /** The prefix of the Lease's `holderIdentity`. A random suffix distinguishes the processes of one host. */
  readonly hostName: string;
}

/** Where Kubernetes' components keep their Leases. */
export const leaseNamespace = 'kube-system';

/**
 * Runs `lead` once this process is elected, until the signal aborts.
 * @throws LeadershipLostError, which must exit the process; any error from `lead`
 */
export async function runElected(
  { enabled, leases, leaseName, resourceName, resourceNamespace, hostName, ...options }: LeaderElectionOptions,
  lead: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  if (!enabled) return lead(signal);
  const lock = leaseLock(leases, resourceNamespace ?? leaseNamespace, resourceName ?? leaseName);
  await new LeaderElector({ ...options, lock, identity: `${hostName}_${randomUUID()}` }).run(lead, signal);
}
