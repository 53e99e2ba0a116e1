import { resourceTypes } from '@flotilla/api';
import { ApiClient, InformerFactory, loadKubeconfig, openPageAccess } from '@flotilla/client';
import { type CloudContext, openLocalProvider } from '@flotilla/cloud-provider';
import { EventRecorder, leaseNamespace, runElected, WorkQueue } from '@flotilla/controller-kit';
import {
  type DaemonContext,
  defineDaemon,
  electionOf,
  leaderGauge,
  requiredFlag,
  restClientMetrics,
  serveHealth,
  servingOptions,
  workQueueMetrics,
} from '@flotilla/process';
import { addFlags, type Flags, flagTable, selectControllers, settingsOf } from './flags.js';

const component = 'cloud-controller-manager';

export const daemon = defineDaemon<Flags>({
  name: component,
  description: "Runs a cloud provider's node, node lifecycle, route and service controllers",
  flagTable,
  featureGates: [],
  options: (command) => addFlags(command, `${leaseNamespace}/${component}`),
  async run(flags, context) {
    const { clock, random, log, metrics, signal } = context;
    const start = prepareControllers(flags, context);
    const connection = await loadKubeconfig(
      requiredFlag('kubeconfig', flags.kubeconfig),
      flags.master ? { servers: [flags.master] } : {},
    );
    const client = new ApiClient({ connection, clock, random, log, userAgent: component, onAttempt: restClientMetrics(metrics) });
    const onLeading = leaderGauge(metrics, component);
    const health = await serveHealth({
      ...servingOptions(flags),
      access: await openPageAccess(flags, client),
      checks: {},
      metrics,
      log,
    });
    const election = { ...electionOf(flags), leases: client.resource(resourceTypes.leases), leaseName: component };
    try {
      await runElected({ ...election, clock, random, log, onLeading }, (leadSignal) => start(client, leadSignal), signal);
    } finally {
      await health.close();
      await client.close();
    }
  },
});

/** Validates the configuration. @returns what the leader does; a standby holds no caches */
function prepareControllers(flags: Flags, { clock, random, log, metrics }: DaemonContext) {
  const settings = settingsOf(flags);
  const controllers = selectControllers(flags.controllers);
  // Addresses expire before another candidate can take the lease of a leader that has stopped.
  const announce = { interfaceName: flags.announceInterface, lifetimeMs: flags.leaderElectRenewDeadline };
  const provider = openLocalProvider({
    ...{ cloudConfig: flags.cloudConfig, addresses: flags.loadBalancerAddresses, clock, log },
    announce: flags.announceAddresses ? announce : undefined,
  });
  const observe = workQueueMetrics(metrics, clock);
  return async (client: ApiClient, signal: AbortSignal): Promise<void> => {
    // The first lists are consistent, so that the previous leader's assignments are seen.
    const informers = new InformerFactory(client, { initialResourceVersion: '' });
    const context: CloudContext = {
      ...{ informers, clock, log },
      recorder: (name) =>
        new EventRecorder({ events: client.resource(resourceTypes.events), component: name, clock, random, log }),
      workQueue: (name) => new WorkQueue({ clock, observer: observe(name) }),
    };
    const started = controllers.flatMap(({ names: [name], start }) => {
      const run = start(context, provider, settings);
      return run === undefined ? [] : [{ name, run }];
    });
    const caches = informers.run(signal);
    await Promise.race([informers.synced(signal), caches]).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
    if (signal.aborted) return caches;
    log.info({ controllers: started.map(({ name }) => name) }, 'starting controllers');
    await Promise.all([caches, ...started.map(({ run }) => run(signal))]);
  };
}
