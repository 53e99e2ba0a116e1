import { readFile } from 'node:fs/promises';
import { resourceTypes } from '@flotilla/api';
import { type BackoffLimits, errorMessage } from '@flotilla/base';
import { ApiClient, InformerFactory, loadKubeconfig, openPageAccess } from '@flotilla/client';
import { EventRecorder, leaseNamespace, runElected, WorkQueue } from '@flotilla/controller-kit';
import {
  ConfigError,
  defineDaemon,
  electionOf,
  type IgnoredSetting,
  leaderGauge,
  requiredFlag,
  restClientMetrics,
  serveHealth,
  servingOptions,
  warnIgnored,
  workQueueMetrics,
} from '@flotilla/process';
import { absentControllers } from './absent-controllers.js';
import { withAccounts } from './accounts/accounts.js';
import type { Controller, ControllerContext } from './controller.js';
import { controllers as allControllers, selectControllers } from './controllers.js';
import { flagTable } from './flag-table.js';
import { addFlags, type Flags, settingsOf } from './flags.js';
import { runControllers } from './manager.js';
import { ServedResources } from './shared/served-resources.js';

const component = 'kube-controller-manager';

export const daemon = defineDaemon<Flags>({
  name: 'controller-manager',
  description: 'Runs the controllers that bring the cluster to the state that its objects describe.',
  flagTable,
  featureGates: [],
  options: (command) => addFlags(command, `${leaseNamespace}/${component}`),
  async run(flags, context) {
    const controllers = chosen(flags);
    const { clock, random, log, signal } = context;
    warnIgnored(log, [...absentControllers(flags.controllers), ...ipv6Ranges(flags)]);
    const kubeconfig = requiredFlag('kubeconfig', flags.kubeconfig);
    const master = flags.master ? { servers: [flags.master] } : {};
    const connection = await loadKubeconfig(kubeconfig, master);
    const onAttempt = restClientMetrics(context.metrics);
    const options = { connection, clock, random, log, userAgent: component, onAttempt };
    const client = new ApiClient(options);
    const anonymous = flags.useServiceAccountCredentials
      ? new ApiClient({ ...options, connection: await loadKubeconfig(kubeconfig, { ...master, anonymous: true }) })
      : undefined;
    // Of its own: a renewal must not wait for a connection that controllers keep busy.
    const leases = new ApiClient({ connection, clock, random, log, userAgent: `${component}/leader-election`, onAttempt });
    const onLeading = leaderGauge(context.metrics, component);
    const observe = workQueueMetrics(context.metrics, clock);
    const health = await serveHealth({
      ...servingOptions(flags),
      access: await openPageAccess(flags, client),
      checks: {},
      metrics: context.metrics,
      log,
    });
    try {
      const settings = settingsOf(flags, {
        rootCa: await readOptional('root-ca-file', flags.rootCaFile),
        serviceAccountKey: await readOptional('service-account-private-key-file', flags.serviceAccountPrivateKeyFile),
      });
      const disabledControllers = new Set(allControllers.filter((one) => !controllers.includes(one)).map(({ name }) => name));
      const lead = (leadSignal: AbortSignal) => {
        // Made only now: a standby holds no caches. First lists are consistent, since a predecessor's writes must be seen.
        const informers = new InformerFactory(client, { initialResourceVersion: '' });
        const served = new ServedResources(client, informers);
        const recorder = (name: string) =>
          new EventRecorder({ events: client.resource(resourceTypes.events), component: name, clock, random, log });
        const workQueue = (name: string, retry?: BackoffLimits) =>
          new WorkQueue({ clock, observer: observe(name), ...(retry !== undefined && { retry }) });
        const controllerContext: ControllerContext = {
          client,
          informers,
          served,
          clock,
          random,
          log,
          settings: { ...settings, disabledControllers },
          recorder,
          workQueue,
        };
        const accounts = anonymous && withAccounts(controllerContext, { options, manager: client, anonymous });
        return runControllers(controllers, accounts ?? controllerContext, leadSignal);
      };
      const election = { ...electionOf(flags), leases: leases.resource(resourceTypes.leases), leaseName: component };
      await runElected({ ...election, clock, random, log, onLeading }, lead, signal);
    } finally {
      await health.close();
      await Promise.all([client.close(), leases.close(), anonymous?.close()]);
    }
  },
});

function ipv6Ranges({ clusterCidr }: Flags): readonly IgnoredSetting[] {
  const reason = 'dual-stack is not supported, and nodes get IPv4 pod CIDRs only';
  return clusterCidr.filter((cidr) => cidr.includes(':')).map((cidr) => ({ setting: `--cluster-cidr=${cidr}`, reason }));
}

function chosen(flags: Flags): readonly Controller[] {
  try {
    return selectControllers(flags.controllers);
  } catch (error) {
    if (error instanceof RangeError) throw new ConfigError(`--controllers: ${error.message}`);
    throw error;
  }
}

async function readOptional(flag: string, path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined;
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    throw new ConfigError(`--${flag}: ${errorMessage(error)}`);
  }
}
