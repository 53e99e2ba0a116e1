import { randomUUID } from 'node:crypto';
import type { Lease } from '@flotilla/api';
import { withDeadline, within } from '@flotilla/base';
import { Informer, type ResourceClient } from '@flotilla/client';
import { LeaderElector, type LeaderElectorOptions, LeadershipLostError } from './leader-elector.ts';
import { leaseLock } from './lease-lock.ts';

export interface LeaderElectionOptions extends Omit<LeaderElectorOptions, 'lock' | 'identity' | 'isAlone'> {
  /** If false, this process leads immediately, without an election. */
  readonly enabled: boolean;
  readonly leases: ResourceClient<Lease>;
  /** If given, the leader watches the API servers' identity Leases with it, and holds a long Lease while there is only one. */
  readonly identityLeases?: () => ResourceClient<Lease>;
  /** The name of the Lease in kube-system that the candidates share. */
  readonly leaseName: string;
  /** Override `leaseName` and kube-system, as `--leader-elect-resource-name` and `-namespace` do. */
  readonly resourceName?: string;
  readonly resourceNamespace?: string;
  /** The prefix of the Lease's `holderIdentity`. A random suffix distinguishes the processes of one host. */
  readonly hostName: string;
  /** Called when the Lease is lost. It must end the requests of the leader's work, including those that ignore its signal. */
  readonly onLost?: () => void;
}

/** Where Kubernetes' components keep their Leases. */
export const leaseNamespace = 'kube-system';
const apiServerSelector = 'apiserver.kubernetes.io/identity=kube-apiserver';

/** A leader's work that takes longer to end is stuck. */
const workEndsWithinMs = 60_000;
/** The longest that counting the API servers delays a new leader's work. */
const countWithinMs = 5_000;

/**
 * Runs `lead` whenever this process is elected, until the signal aborts.
 * @throws LeadershipLostError if `lead` does not end after the Lease is lost, which must exit the process; any error from `lead`
 */
export async function runElected(
  { enabled, leases, identityLeases, leaseName, resourceName, resourceNamespace, hostName, ...options }: LeaderElectionOptions,
  lead: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log, onLeading, onLost } = options;
  if (!enabled) {
    onLeading?.(true);
    return lead(signal);
  }

  const lock = leaseLock(leases, resourceNamespace ?? leaseNamespace, resourceName ?? leaseName);
  // A process with another Lease, such as a second scheduler, may have neither a place on each control plane nor permission to watch.
  const isStandardLease = lock.name === `${leaseNamespace}/${leaseName}`;
  let apiServers: Informer<Lease> | undefined;
  let apiServerCount = 0;
  let work = Promise.resolve();
  const leadAndWatch = async (leading: AbortSignal) => {
    if (identityLeases === undefined || !isStandardLease) return lead(leading);

    // On a slow machine, the start of the work would delay the informer until the Lease is lost. The informer reports a failure.
    const selection = { namespace: leaseNamespace, labelSelector: apiServerSelector };
    const listed = await withDeadline(clock, countWithinMs, leading, (limited) =>
      leases.list({ ...selection, signal: limited }),
    ).catch(() => undefined);
    if (leading.aborted) return;
    apiServerCount = listed?.items.length ?? apiServerCount;
    apiServers = new Informer<Lease>(identityLeases(), selection);
    apiServers.run(leading).catch((err: unknown) => log.error({ err }, "failed to watch the API servers' Leases"));
    return lead(leading);
  };
  const startWork = (leading: AbortSignal) => {
    work = leadAndWatch(leading);
    return work;
  };
  // An identity Lease outlives its API server by an hour, so a control plane that is down for a while still counts.
  const isAlone = () => {
    apiServerCount = apiServers?.list().length || apiServerCount; // A new informer is empty until it has synced.
    return apiServerCount === 1;
  };

  const elector = new LeaderElector({ ...options, lock, isAlone, identity: `${hostName}_${randomUUID()}` });
  for (;;) {
    try {
      return await elector.run(startWork, signal);
    } catch (error) {
      if (!(error instanceof LeadershipLostError)) throw error;
      onLost?.();
      await within(clock, workEndsWithinMs, () => Promise.allSettled([work])).catch(() => Promise.reject(error));
      log.warn({ reason: error.message }, 'stopped leading; waiting for the lease again');
    }
  }
}
