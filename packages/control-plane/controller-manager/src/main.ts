import { errorMessage } from '@flotilla/base';
import { ApiClient } from '@flotilla/client';
import { leaseNamespace, managerContext } from '@flotilla/controller-kit';
import { loadConnection, runElectedDaemon } from '@flotilla/controller-kit/daemon';
import { ConfigError, defineDaemon, type IgnoredSetting, warnIgnored, workQueueMetrics } from '@flotilla/process';
import { readLimitedAsync } from '@flotilla/system';
import { absentControllers } from './absent-controllers.ts';
import { withAccounts } from './accounts/accounts.ts';
import type { Controller, ControllerContext } from './controller.ts';
import { earlyHandlingGraceMsMax } from './controllers/node-lifecycle/settings.ts';
import { controllers as allControllers, selectControllers } from './controllers.ts';
import { flagTable } from './flag-table.ts';
import { addFlags, type Flags, settingsOf } from './flags.ts';
import { runControllers } from './manager.ts';
import { LeaseRenewals } from './shared/lease-renewals.ts';
import { ControllerMetrics } from './shared/metrics.ts';
import { ServedResources } from './shared/served-resources.ts';

const component = 'kube-controller-manager';
const earlyHandlingOff: IgnoredSetting = {
  setting: "a node's early loss",
  reason: `--node-monitor-grace-period is above ${earlyHandlingGraceMsMax / 1_000}s, so no substitutes start; to have them, omit the flag`,
};

export const daemon = defineDaemon<Flags>({
  name: 'controller-manager',
  description: 'Runs the controllers that reconcile the cluster with its desired state',
  flagTable,
  featureGates: [],
  options: (command) => addFlags(command, `${leaseNamespace}/${component}`),
  async check(flags) {
    chosen(flags);
    const { waitsForNodes } = settingsOf(flags, { rootCa: undefined, serviceAccountKey: undefined });
    const ignored = absentControllers(flags.controllers);
    return waitsForNodes ? [...ignored, earlyHandlingOff] : ignored;
  },
  async run(flags, context) {
    const controllers = chosen(flags);
    warnIgnored(context.log, absentControllers(flags.controllers));
    const settings = {
      ...settingsOf(flags, {
        rootCa: await readOptional('root-ca-file', flags.rootCaFile),
        serviceAccountKey: await readOptional('service-account-private-key-file', flags.serviceAccountPrivateKeyFile),
      }),
      disabledControllers: new Set(allControllers.filter((one) => !controllers.includes(one)).map(({ name }) => name)),
    };
    if (settings.waitsForNodes) warnIgnored(context.log, [earlyHandlingOff]);

    const withoutCredentials = flags.useServiceAccountCredentials ? await loadConnection(flags, true) : undefined;
    const metrics = new ControllerMetrics(context.metrics.registry);
    const observe = workQueueMetrics(context.metrics, context.clock);
    const leaseRenewals = new LeaseRenewals(context.clock);
    const standBy = (client: ApiClient, signal: AbortSignal) => leaseRenewals.watch(client, signal);
    await runElectedDaemon({ component, flags, context, standBy, mayHoldLongLease: true }, async (client, signal, options) => {
      const shared = managerContext(client, context, observe);
      const served = new ServedResources(client, shared.informers);
      const own: ControllerContext = { ...shared, served, settings, metrics, leaseRenewals };
      const anonymous = withoutCredentials && new ApiClient({ ...options, connection: withoutCredentials });
      signal.addEventListener('abort', () => void anonymous?.close(), { once: true });
      try {
        await runControllers(controllers, anonymous ? withAccounts(own, { options, manager: client, anonymous }) : own, signal);
      } finally {
        await anonymous?.close();
      }
    });
  },
});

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
    return (await readLimitedAsync(path)).toString();
  } catch (error) {
    throw new ConfigError(`--${flag}: ${errorMessage(error)}`);
  }
}
