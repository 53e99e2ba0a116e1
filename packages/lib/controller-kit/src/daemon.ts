// `@flotilla/controller-kit/daemon`: the start-up of a daemon that uses the API. The package's main entry does not load `@flotilla/process`.
import { resourceTypes } from '@flotilla/api';
import { ApiClient, type ApiClientOptions, loadKubeconfig, openNonResourceAccess } from '@flotilla/client';
import {
  type CheckpointFlags,
  checkpointOptions,
  type DaemonContext,
  electionOf,
  type LeaderElectionFlags,
  leaderGauge,
  registerBuildInfo,
  requiredFlag,
  restClientMetrics,
  type ServingFlags,
  serveHealth,
  servingOptions,
  zPages,
} from '@flotilla/process';
import { EventRecorder } from './event-recorder.ts';
import { runElected } from './leader-election.ts';

export interface ElectedDaemonFlags extends ConnectionFlags, ServingFlags, LeaderElectionFlags {}

interface ConnectionFlags {
  readonly kubeconfig?: string;
  readonly master?: string;
}

/**
 * The connection that `--kubeconfig` and `--master` describe.
 * @throws ConfigError, KubeconfigError
 */
export function loadConnection({ kubeconfig, master }: ConnectionFlags, anonymous = false): ReturnType<typeof loadKubeconfig> {
  return loadKubeconfig(requiredFlag('kubeconfig', kubeconfig), { ...(master && { servers: [master] }), anonymous });
}

/** The API client of a daemon that keeps serving from its checkpoints while the API is down. */
export async function connectWithCheckpoints(
  userAgent: string,
  flags: ConnectionFlags & CheckpointFlags,
  { clock, random, log, metrics }: DaemonContext,
): Promise<ApiClient> {
  const options = { connection: await loadConnection(flags), clock, random, log, userAgent };
  return new ApiClient({ ...options, onAttempt: restClientMetrics(metrics), checkpoints: checkpointOptions(flags) });
}

interface ElectedDaemon {
  /** The name of the Lease, and the user agent. */
  readonly component: string;
  readonly flags: ElectedDaemonFlags;
  readonly context: DaemonContext;
  readonly moreHeaders?: ApiClientOptions['moreHeaders'];
  /** Allows a long Lease while there is one API server. The process needs permission to watch all Leases in kube-system. */
  readonly mayHoldLongLease?: boolean;
  /** Runs while this process waits for the Lease. It must only read. */
  readonly standBy?: (client: ApiClient, signal: AbortSignal) => Promise<void>;
}

/**
 * Connects to the API server, serves health and metrics, and runs `lead` whenever this process holds the Lease.
 * @throws as `runElected`
 */
export async function runElectedDaemon(
  { component, flags, context, moreHeaders, mayHoldLongLease, standBy }: ElectedDaemon,
  lead: (client: ApiClient, signal: AbortSignal, options: ApiClientOptions) => Promise<void>,
): Promise<void> {
  const { clock, random, log, metrics, signal } = context;
  const connection = await loadConnection(flags);
  const options = { connection, clock, random, log, userAgent: component, onAttempt: restClientMetrics(metrics) };
  const client = new ApiClient(options);
  // The leader's work has a client that is closed with the loss of the Lease, so that nothing of it can write afterwards.
  let ofTerm = new ApiClient({ ...options, moreHeaders });
  const onLost = () => {
    ofTerm.close().catch((err: unknown) => log.warn({ err }, 'failed to close the connections'));
    ofTerm = new ApiClient({ ...options, moreHeaders });
  };
  // Leader election has its own client, so that a Lease renewal never waits for a connection that other requests keep busy.
  const leases = new ApiClient({ ...options, userAgent: `${component}/leader-election` });

  registerBuildInfo(metrics);
  const onLeading = leaderGauge(metrics, component);
  const access = await openNonResourceAccess(flags, client);
  const health = await serveHealth({
    ...servingOptions(flags),
    access,
    // Probes of Kubernetes' manifests may name this check. It cannot fail: a leader that cannot renew its Lease stops leading.
    checks: { leaderElection() {} },
    metrics,
    zPages: zPages(component, context),
    log,
  });

  const election = {
    ...electionOf(flags),
    leases: leases.resource(resourceTypes.leases),
    ...(mayHoldLongLease === true && { identityLeases: () => ofTerm.resource(resourceTypes.leases) }),
    leaseName: component,
  };
  const recorder = new EventRecorder({ events: client.resource(resourceTypes.events), component, clock, random, log });

  const close = () => Promise.all([health.close(), client.close(), ofTerm.close(), leases.close()]);
  try {
    await runElected(
      {
        ...election,
        clock,
        random,
        log,
        onLeading,
        onLost,
        recorder,
        standBy: standBy && ((waiting) => standBy(ofTerm, waiting)),
      },
      (leading) => lead(ofTerm, leading, options),
      signal,
    );
  } catch (error) {
    // Do not await the close: a process that has stopped leading must exit even if a connection
    // hangs.
    close().catch((err: unknown) => log.warn({ err }, 'failed to close the connections'));
    throw error;
  }
  await close();
}
