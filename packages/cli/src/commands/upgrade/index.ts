import { join } from 'node:path';
import { type Node, resourceTypes } from '@flotilla/api';
import {
  addonsEverywhere,
  applyAddons,
  clusterOf,
  isMachine,
  kubeconfigNames,
  type Machine,
  machineProcesses,
  openCluster,
  type SavedCluster,
  StateDir,
  storeHostProcesses,
} from '@flotilla/cluster';
import {
  addIgnorePreflightFlag,
  allHealthy,
  allowProxyCertificates,
  controlPlaneHosts,
  kubeadmManifestChecks,
  runChecks,
  startService,
  stopService,
  upgradeToArchive,
  verifiedArchive,
  withClient,
  withCurrentAddons,
} from '@flotilla/machine';
import { ConfigError, progressPrefix, withProgress } from '@flotilla/process';
import { stopProcesses } from '@flotilla/supervisor';
import { buildMetadata } from '../../build-info.js';
import type { Subcommand, SubcommandGroup } from '../command.js';

const plan: Subcommand = {
  name: 'plan',
  description: 'Show the installed and running versions, and the order in which to upgrade machines',
  async run(_, options) {
    const { state, saved } = openMachine(options['stateDir']);
    const { version, gitCommit, buildDate } = buildMetadata();
    console.log(`Installed here   ${version}, built ${buildDate || 'from a checkout'}`);
    if (saved.storeHost !== undefined) {
      console.log(
        '\nOn each store host, one at a time and before the control planes: run "flotilla upgrade apply", with --archive or after installing the npm package.',
      );
      return 0;
    }
    const { machine } = saved;
    const kubeconfig = machine?.controlPlane === false ? join(state.pki, kubeconfigNames.proxy(machine.host.name)) : undefined;
    await withClient(openCluster({ stateDir: state.root, kubeconfig }), async (client) => {
      const running = await client.request<{ readonly gitCommit: string; readonly buildDate: string }>({
        method: 'GET',
        path: '/version',
      });
      const same = running.buildDate === buildDate && running.gitCommit === gitCommit;
      console.log(`API server       built ${running.buildDate}${same ? ', the same' : ''}`);
      const { items } = await client.resource<Node>(resourceTypes.nodes).list();
      const isControlPlane = ({ metadata }: Node) => metadata.labels?.['node-role.kubernetes.io/control-plane'] !== undefined;
      const order = [...items].sort((a, b) => Number(isControlPlane(b)) - Number(isControlPlane(a)));
      console.log(
        '\nOn each machine, one at a time: run "flotilla upgrade apply", with --archive or after installing the npm package.',
      );
      for (const node of order) console.log(`  ${node.metadata.name}${isControlPlane(node) ? '  (control plane)' : ''}`);
    });
    return 0;
  },
};

const apply: Subcommand = {
  name: 'apply',
  description: 'Restart the daemons of this machine with the installed version; pods keep running',
  options(command) {
    command
      .option('--archive <file>', 'install this release archive first, and return to the current version if the upgrade fails')
      .option('--dry-run', 'only run the checks', false);
    addIgnorePreflightFlag(command);
  },
  async run(_, options) {
    const { state, saved } = openMachine(options['stateDir']);
    const ignored = options['ignorePreflightErrors'] as readonly string[];
    const archive = options['archive'] === undefined ? undefined : verifiedArchive(String(options['archive']));
    // Check for kubeadm's static pod manifests, which the old kubelet may have ignored but the new one would run.
    if (saved.machine !== undefined) await runChecks(kubeadmManifestChecks, ignored, console.log);
    if (options['dryRun'] === true) {
      console.log('[upgrade] The checks have passed');
      return 0;
    }
    if (archive !== undefined)
      return upgradeToArchive(
        archive,
        state.root,
        ignored.map((name) => `--ignore-preflight-errors=${name}`),
      );
    const { storeHost } = saved;
    const machine = saved.machine && (await withCurrentAddons(state, saved.machine, console.error));
    const { pki, data } = state;
    if (machine !== undefined) {
      state.save({ cluster: clusterOf(machine), specs: machineProcesses(machine, { pki, data }), machine });
    }
    if (storeHost !== undefined) state.save({ ...saved, specs: storeHostProcesses(storeHost, { pki, data }) });
    // Print the progress line first, because stopService blocks the event loop.
    console.error(`${progressPrefix}Stopping the processes of this machine`);
    stopService();
    await withProgress(() => 'Stopping processes', stopProcesses(state));
    console.log(`[upgrade] Processes run by ${await startService(state)}`);
    await allHealthy(state);
    if (machine?.controlPlane === true) await upgradeAddons(machine, pki);
    console.log(`[upgrade] ${(machine ?? storeHost)?.host.name} runs ${buildMetadata().version}`);
    return 0;
  },
};

/** Updates the add-ons' permissions and endpoints. Their Services keep the administrator's changes. */
async function upgradeAddons(machine: Machine, pki: string): Promise<void> {
  const client = await openCluster({ kubeconfig: join(pki, kubeconfigNames.admin), stateDir: '' });
  await withClient(client, async () => {
    await allowProxyCertificates(client);
    const hosts = addonsEverywhere(await controlPlaneHosts(client, machine, pki));
    await applyAddons(client, clusterOf(machine), pki, hosts, [
      'ClusterRole',
      'ClusterRoleBinding',
      'APIService',
      'EndpointSlice',
    ]);
  });
}

function openMachine(folder: unknown): { readonly state: StateDir; readonly saved: SavedCluster } {
  const state = new StateDir(String(folder));
  const saved = state.load();
  if (saved === undefined || !isMachine(saved))
    throw new ConfigError(
      `${state.root} was not created by "flotilla init" or "join"; to upgrade a local cluster, run "flotilla down", then "flotilla up"`,
    );
  return { state, saved };
}

export const upgrade: SubcommandGroup = {
  name: 'upgrade',
  description: 'Upgrade the machines of a cluster: plan, apply',
  subcommands: [plan, apply],
};
