import { hostname } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { resourceTypes } from '@flotilla/api';
import { type ApiClient, InformerFactory } from '@flotilla/client';
import { leaseNamespace, runWhenSynced } from '@flotilla/controller-kit';
import { type ElectedDaemonFlags, runElectedDaemon } from '@flotilla/controller-kit/daemon';
import {
  addDelegatedAccessFlags,
  addLeaderElectionFlags,
  addServingFlags,
  type DaemonContext,
  defineDaemon,
} from '@flotilla/process';
import { apiStorage, defaultSelector, openInformers } from '@flotilla/scheduling';
import type { Tracer } from '@flotilla/tracing';
import { type BindingApi, bindingWriter } from './binding-writer.js';
import { checkProfiles, profilesOf } from './config/profiles.js';
import { configKind, readSchedulerConfig, type SchedulerConfig } from './config/read-config.js';
import { apiEvict } from './evict.js';
import { componentConfig, flagTable } from './flag-table.js';
import { feed } from './informers.js';
import { SchedulerMetrics } from './metrics.js';
import { PodEvents } from './pod-events.js';
import { apiReporter } from './reporter.js';
import { Scheduler } from './scheduler.js';

export { explain } from '@flotilla/scheduling/explain';

const component = 'kube-scheduler';

interface Flags extends ElectedDaemonFlags {
  readonly config?: string;
  readonly tracingConfigFile?: string;
}

export const daemon = defineDaemon<Flags>({
  name: 'scheduler',
  description: 'Binds pending pods to nodes',
  configKind,
  componentConfig,
  flagTable,
  featureGates: [],
  options(command) {
    command
      .option('--kubeconfig <file>', 'kubeconfig with the API server address and credentials')
      .option('--master <url>', "the API server's URL; overrides the one in the kubeconfig")
      .option(
        '--tracing-config-file <file>',
        'TracingConfiguration file, as for the API server; exports a span per scheduling decision',
      );
    addServingFlags(command, 10_259);
    addDelegatedAccessFlags(command);
    addLeaderElectionFlags(command, `${leaseNamespace}/${component}`);
  },
  async run(flags, context) {
    const config = await readSchedulerConfig(flags.config);
    checkProfiles(config);
    const tracer = await tracerOf(flags, context);
    const metrics = new SchedulerMetrics(context.metrics);
    await runElectedDaemon({ component, flags, context, moreHeaders: tracer && (() => tracer.headers()) }, (client, signal) =>
      schedule(client, config, metrics, { ...context, tracer }, signal),
    );
    // Only on a clean stop: after lost leadership, a slow collector must not delay the exit.
    await tracer?.close();
  },
});

async function tracerOf(flags: Flags, context: DaemonContext): Promise<Tracer | undefined> {
  const { tracingConfigFile: file, bindAddress, securePort } = flags;
  if (file === undefined) return undefined;
  const { openTracer, readTracingFile } = await import('@flotilla/tracing');
  const instance = { 'service.instance.id': `${bindAddress}:${securePort}`, 'host.name': hostname() };
  return openTracer(await readTracingFile(file), { 'service.name': 'kube-scheduler', ...instance }, context);
}

/**
 * Runs while this process is the leader; a standby holds no caches. The initial lists are
 * consistent reads, so they include the previous leader's bindings.
 */
async function schedule(
  client: ApiClient,
  config: SchedulerConfig,
  metrics: SchedulerMetrics,
  { clock, random, log, tracer }: DaemonContext & { readonly tracer: Tracer | undefined },
  signal: AbortSignal,
) {
  const factory = new InformerFactory(client, { initialResourceVersion: '' });
  const informers = openInformers(factory);
  const events = new PodEvents({ events: client.resource(resourceTypes.eventsV1), host: hostname(), clock, random, log });
  const storage = apiStorage(client, factory, () => scheduler.moved({ type: 'storageChanged' }));
  const retry = (uid: string) => scheduler.queue.retry(uid);
  const scheduler: Scheduler = new Scheduler({
    profiles: profilesOf(config, {
      writeBinding: bindingWriter(bindingApi(client), { clock, random }),
      namespaceLabels: (name) => informers.namespaces.get(name)?.metadata.labels,
      defaultSelector: defaultSelector(informers),
      storage,
      budgets: () => informers.budgets.list(),
      evict: apiEvict({ pods: client.resource(resourceTypes.pods), events, clock, log, signal, retry }),
    }),
    reporter: apiReporter({ pods: client.resource(resourceTypes.pods), events, metrics, clock, log, signal }),
    clock,
    random,
    log,
    yieldTurn: () => setImmediate(),
    tracer,
  });
  metrics.watch(scheduler.queue);
  feed(
    informers,
    scheduler,
    config.profiles.map(({ schedulerName: name }) => name),
  );
  await runWhenSynced(factory, () => scheduler.run(signal), signal);
}

function bindingApi(client: ApiClient): BindingApi {
  const pods = client.resource(resourceTypes.pods);
  return {
    async post(binding, namespace, signal) {
      await pods.createSubresource(binding.metadata.name ?? '', 'binding', binding, { namespace, signal });
    },
    get: (name, namespace, signal) => pods.get(name, { namespace, signal }),
  };
}
