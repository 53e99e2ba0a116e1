import { openLocalProvider } from '@flotilla/cloud-provider';
import { combineRunnables, leaseNamespace, managerContext, runWhenSynced } from '@flotilla/controller-kit';
import { runElectedDaemon } from '@flotilla/controller-kit/daemon';
import { defineDaemon, workQueueMetrics } from '@flotilla/process';
import { addFlags, type Flags, flagTable, selectControllers, settingsOf } from './flags.ts';

const component = 'cloud-controller-manager';

export const daemon = defineDaemon<Flags>({
  name: component,
  description: "Runs a cloud provider's node, node lifecycle, route and service controllers",
  flagTable,
  featureGates: [],
  options: (command) => addFlags(command, `${leaseNamespace}/${component}`),
  async run(flags, context) {
    const { clock, log, metrics } = context;
    const settings = settingsOf(flags);
    const controllers = selectControllers(flags.controllers);
    // Announced load balancer IPs expire after the renew deadline, so a stopped leader loses them before
    // another replica can acquire its Lease.
    const announce = { interfaceName: flags.announceInterface, lifetimeMs: flags.leaderElectRenewDeadline };
    const openProvider = () =>
      openLocalProvider({
        cloudConfig: flags.cloudConfig,
        addresses: flags.loadBalancerAddresses,
        clock,
        log,
        announce: flags.announceAddresses ? announce : undefined,
      });
    openProvider(); // A standby must reject invalid settings too.
    const observe = workQueueMetrics(metrics, clock);
    await runElectedDaemon({ component, flags, context }, (client, signal) => {
      const provider = openProvider();
      const shared = managerContext(client, context, observe);
      const started = controllers.flatMap(({ names: [name], start }) => {
        const run = start(shared, provider, settings);
        return run === undefined ? [] : [{ name, run }];
      });
      const runAll = () => {
        log.info({ controllers: started.map(({ name }) => name) }, 'starting controllers');
        return combineRunnables(...started.map(({ run }) => run))(signal);
      };
      return runWhenSynced(shared.informers, runAll, signal);
    });
  },
});
