import { join } from 'node:path';
import {
  applyAddons,
  clusterOf,
  kubeconfigNames,
  type Machine,
  openCluster,
  type SavedCluster,
  type StateDir,
  storeHostProcesses,
} from '@flotilla/cluster';
import { progressPrefix, systemClock, withProgress } from '@flotilla/process';
import { hasPredecessor, stopAllBut } from '@flotilla/supervisor';
import { addonsServing, addonsWithoutFailover } from '../bootstrap/addons-serving.js';
import { withClient } from '../bootstrap/api-clients.js';
import { saveMachine, stopDaemons } from '../bootstrap/configure-machine.js';
import { withCurrentAddons } from '../bootstrap/follow-addon-settings.js';
import { allowProxyCertificates } from '../bootstrap/publish-cluster-config.js';
import { waitForHealthyProcesses, withProcessDiagnostics } from '../bootstrap/readiness.js';
import { startService, stopService } from '../bootstrap/service.js';
import { nodeWaitMs } from '../limits.js';
import type { Print, Step } from '../steps/operation.js';
import { waitForReportedVersion } from '../upgrade/machine-versions.js';
import { waitFor } from '../wait-for.js';

/** Restarts this machine's daemons with the installed version. */
export function upgradeSteps(state: StateDir, saved: SavedCluster, print: Print): readonly Step[] {
  const { pki, data } = state;
  return [
    {
      title: 'Save the configuration of this version',
      async run() {
        const { machine, storeHost } = saved;
        if (machine !== undefined) saveMachine(state, await withCurrentAddons(state, machine, console.error));
        if (storeHost !== undefined) state.save({ ...saved, specs: storeHostProcesses(storeHost, { pki, data }) });
      },
    },
    {
      title: 'Stop the daemons',
      async run() {
        // Print the progress line first, because stopping the unit blocks the event loop.
        console.error(`${progressPrefix}Stopping the processes of this machine`);
        await withProgress(() => 'Stopping processes', stopForUpgrade(state));
      },
    },
    {
      title: 'Start the daemons',
      async run() {
        print(`[upgrade] Processes run by ${await startService(state)}`);
        await waitForHealthyProcesses(state);
        await predecessorsReplaced(state);
      },
    },
    {
      title: 'Update the add-ons',
      async run() {
        const machine = state.load()?.machine;
        if (machine?.controlPlane === true) await finishControlPlane(machine, pki);
        if (machine !== undefined) await addonsServing(state, machine, console.error);
      },
    },
  ];
}

/** Stops the daemons. The cluster's only gateway or DNS server serves from its cache until its successor starts. */
async function stopForUpgrade(state: StateDir): Promise<void> {
  const { machine, specs = [] } = state.load() ?? {};
  const sole = machine === undefined || state.loadSupervisor() === undefined ? [] : await addonsWithoutFailover(state, machine);
  const kept = [...sole, ...specs.filter((spec) => hasPredecessor(state, spec))];
  await (kept.length === 0 ? stopDaemons(state) : stopAllBut(state, kept, stopService, systemClock));
}

/** An add-on starts only once it has its credentials and its placement, which may be after the other daemons are healthy. */
async function predecessorsReplaced(state: StateDir): Promise<void> {
  for (const spec of state.load()?.specs ?? [])
    await withProcessDiagnostics(state, () =>
      waitFor(`the new ${spec.name} to start`, nodeWaitMs, async () => (hasPredecessor(state, spec) ? undefined : true)),
    );
  await waitForHealthyProcesses(state);
}

/** Updates the add-ons' permissions and endpoints; their Services keep the administrator's changes. */
async function finishControlPlane(machine: Machine, pki: string): Promise<void> {
  const client = await openCluster({ kubeconfig: join(pki, kubeconfigNames.admin), stateDir: '' });
  await withClient(client, async () => {
    await allowProxyCertificates(client);
    await applyAddons(client, clusterOf(machine), pki, ['ClusterRole', 'ClusterRoleBinding', 'APIService', 'EndpointSlice']);
    await waitForReportedVersion(client, machine);
  });
}
