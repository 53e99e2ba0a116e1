import { hostname } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { leaseNamespace } from '@flotilla/controller-kit';
import { type ElectedDaemonFlags, runElectedDaemon } from '@flotilla/controller-kit/daemon';
import {
  addDelegatedAccessFlags,
  addLeaderElectionFlags,
  addServingFlags,
  type DaemonContext,
  defineDaemon,
  durationFlag,
  warnIgnored,
} from '@flotilla/process';
import type { Tracer } from '@flotilla/tracing';
import { checkProfiles } from './config/profiles.ts';
import { configKind, readSchedulerConfig } from './config/read-config.ts';
import { componentConfig, flagTable } from './flag-table.ts';
import { defaultTiming } from './limits.ts';
import { SchedulerMetrics } from './metrics.ts';
import { schedule } from './schedule.ts';

export { explain } from '@flotilla/scheduling/explain';

const component = 'kube-scheduler';

interface Flags extends ElectedDaemonFlags {
  readonly config?: string;
  readonly podMaxInUnschedulablePodsDuration: number;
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
    durationFlag(
      command,
      'pod-max-in-unschedulable-pods-duration',
      'time after which an unschedulable pod is retried without an event',
      '5m0s',
    );
    addServingFlags(command, 10_259);
    addDelegatedAccessFlags(command);
    addLeaderElectionFlags(command, `${leaseNamespace}/${component}`);
  },
  async check(flags) {
    const read = await readSchedulerConfig(flags.config);
    checkProfiles({ ...read, timing: { ...defaultTiming, ...read.timing } });
    return read.ignored ?? [];
  },
  async run(flags, context) {
    const read = await readSchedulerConfig(flags.config);
    const timing = { ...defaultTiming, ...read.timing, unschedulableMaxMs: flags.podMaxInUnschedulablePodsDuration };
    const config = { ...read, timing };
    checkProfiles(config);
    warnIgnored(context.log, config.ignored ?? []);
    const tracer = await tracerOf(flags, context);
    const metrics = new SchedulerMetrics(context.metrics);
    const moreHeaders = tracer && (() => tracer.headers());
    await runElectedDaemon({ component, flags, context, moreHeaders, mayHoldLongLease: true }, (client, signal) =>
      schedule(client, config, metrics, { ...context, tracer, hostName: hostname(), yieldTurn: () => setImmediate() }, signal),
    );
    // Flush traces only on a clean stop: after a failure, a slow collector must not delay the exit.
    await tracer?.close();
  },
});

async function tracerOf(flags: Flags, context: DaemonContext): Promise<Tracer | undefined> {
  const { tracingConfigFile: file, bindAddress, securePort } = flags;
  if (file === undefined) return undefined;
  const { openTracer, readTracingFile } = await import('@flotilla/tracing');
  const instance = { 'service.instance.id': `${bindAddress}:${securePort}`, 'host.name': hostname() };
  return openTracer(readTracingFile(file), { 'service.name': 'kube-scheduler', ...instance }, context);
}
