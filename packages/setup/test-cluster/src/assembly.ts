// The components of a cluster in one process. The caller supplies time, randomness, the store and
// the transport, so the same functions serve a simulation and a cluster on real time with TLS.
import { setMaxListeners } from 'node:events';
import { resourceTypes } from '@flotilla/api';
import { type EmbeddedApiServerOptions, runEmbeddedApiServer } from '@flotilla/apiserver/embedded';
import { type Clock, type Logger, type Random, randomSuffix } from '@flotilla/base';
import { ApiClient, type ConnectionConfig, type Wire } from '@flotilla/client';
import { LeaderElector, leaseLock, leaseNamespace } from '@flotilla/controller-kit';
import { LeaseRenewals, runEmbeddedControllers } from '@flotilla/controller-manager/embedded';
import { type EmbeddedKubeletOptions, runEmbeddedKubelet } from '@flotilla/kubelet/embedded';
import { createMetrics } from '@flotilla/process';
import { runEmbeddedScheduler } from '@flotilla/scheduler/embedded';

/** The dependencies of a component, which runs until the signal aborts. */
export interface ComponentContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** How a component reaches the API servers. */
export interface ApiAccess {
  readonly connection: ConnectionConfig;
  /** An in-process transport to the API servers. If omitted, the real network is used. */
  readonly wire?: Wire;
}

export interface User {
  readonly name: string;
  readonly groups: readonly string[];
}

export const users = {
  admin: { name: 'admin', groups: ['system:masters'] },
  scheduler: { name: 'system:kube-scheduler', groups: [] },
  // The controller manager is in system:masters, because all controllers share its identity here, and its
  // bootstrap role lacks their permissions.
  controllerManager: { name: 'system:kube-controller-manager', groups: ['system:masters'] },
  node: (name: string): User => ({ name: `system:node:${name}`, groups: ['system:nodes'] }),
} as const;

interface ApiServerOptions extends Omit<EmbeddedApiServerOptions, 'tokens'> {
  readonly users: ReadonlyMap<string, User>;
}

/**
 * Runs an API server in this process.
 * @param options `users` is keyed by bearer token
 */
export function runApiServer(context: ComponentContext, options: ApiServerOptions): Promise<void> {
  const lines = Array.from(options.users, ([token, { name, groups }]) => `${token},${name},,"${groups.join(',')}"`);
  const daemon = { ...context, name: 'apiserver', metrics: createMetrics() };
  return runEmbeddedApiServer({ ...options, tokens: lines.join('\n') }, daemon);
}

export function runScheduler(context: ComponentContext, access: ApiAccess, leaderElect: boolean): Promise<void> {
  return asLeader(context, access, 'kube-scheduler', leaderElect, (client, signal) =>
    runEmbeddedScheduler(client, 'control-plane', signal),
  );
}

/**
 * Runs a controller manager in this process.
 * @param controllers names in the format of `--controllers`
 * @param overrides replace the default settings
 */
export function runControllerManager(
  context: ComponentContext,
  access: ApiAccess,
  leaderElect: boolean,
  controllers: readonly string[] = ['*'],
  overrides: Partial<Parameters<typeof runEmbeddedControllers>[2]> = {},
): Promise<void> {
  const settings = {
    clusterCidrs: ['10.244.0.0/16'],
    nodeCidrMaskSize: 24,
    allocateNodeCidrs: true,
    nodeMonitorPeriodMs: 5_000,
    nodeMonitorGracePeriodMs: 50_000,
    terminatedPodsMax: 12_500,
    rootCa: undefined,
    signing: undefined,
    ...overrides,
  };
  const renewals = new LeaseRenewals(context.clock);
  return asLeader(
    context,
    access,
    'kube-controller-manager',
    leaderElect,
    (client, signal) => runEmbeddedControllers(client, controllers, settings, signal, renewals),
    (client, signal) => renewals.watch(client, signal),
  );
}

export function runKubelet(context: ComponentContext, access: ApiAccess, node: EmbeddedKubeletOptions): Promise<void> {
  return withClient(context, access, 'kubelet', (client) => runEmbeddedKubelet(client, node, context.signal));
}

/** @throws LeadershipLostError */
function asLeader(
  context: ComponentContext,
  access: ApiAccess,
  component: string,
  leaderElect: boolean,
  lead: (client: ApiClient, signal: AbortSignal) => Promise<void>,
  whileWaiting?: (client: ApiClient, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { clock, random, log, signal } = context;
  return withClient(context, access, component, (client) => {
    if (!leaderElect) return lead(client, signal);

    const lock = leaseLock(client.resource(resourceTypes.leases), leaseNamespace, component);
    const identity = `${component}_${randomSuffix(random, 10)}`;
    const standBy = whileWaiting && ((waiting: AbortSignal) => whileWaiting(client, waiting));
    return new LeaderElector({ lock, identity, clock, random, log, standBy }).run((leading) => lead(client, leading), signal);
  });
}

async function withClient(
  { clock, random, log, signal }: ComponentContext,
  access: ApiAccess,
  userAgent: string,
  run: (client: ApiClient) => Promise<void>,
): Promise<void> {
  setMaxListeners(0, signal);
  const client = new ApiClient({ ...access, clock, random, log, userAgent });
  try {
    await run(client);
  } finally {
    await client.close();
  }
}
