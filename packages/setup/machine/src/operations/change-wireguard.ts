import { randomUUID } from 'node:crypto';
import { isReady, type Node, resourceTypes, WireguardTopology } from '@flotilla/api';
import type { StateDir, WireguardSettings } from '@flotilla/cluster';
import { ConfigError, flotillaVersionIn, systemClock } from '@flotilla/process';
import { asAdmin } from '../bootstrap/api-clients.js';
import { downloadSettings, settingsMap } from '../bootstrap/publish-cluster-config.js';
import { wireguardKeys, wireguardProgress, wireguardSettingsText } from '../joining/wireguard-settings.js';
import { nodeWaitMs } from '../limits.js';
import type { Operation, Print } from '../steps/operation.js';
import { waitFor } from '../wait-for.js';
import { listNodes, loadMachine, refuseOlderMachines } from './preconditions.js';

/** Turns WireGuard on or off on every machine. Only the proxies restart. */
export function changeWireguard(
  state: StateDir,
  enabled: boolean,
  mtu: number | undefined,
  print: Print,
): Operation<Omit<WireguardSettings, 'revision'>> {
  const word = enabled ? 'on' : 'off';
  return {
    name: 'wireguard',
    command: `flotilla change wireguard ${word}${mtu === undefined ? '' : ` --mtu ${mtu}`}`,
    async prepare() {
      const { controlPlane, bindPort = 6_443 } = loadMachine(state);
      if (!controlPlane) throw new ConfigError('this changes the whole cluster; run it on a control plane');
      const nodes = await listNodes(state);
      if (enabled) refuseOlderMachines(nodes);
      const foreign = nodes.find((node) => isReady(node) && !runsFlotilla(node));
      if (enabled && foreign !== undefined)
        throw new ConfigError(
          `${foreign.metadata.name} runs another kubelet, and would be cut off; replace it with "flotilla join" first`,
        );
      return { enabled, apiPort: bindPort, mtu };
    },
    steps: (next) => [
      ...(enabled ? [{ title: 'Check that every machine can run WireGuard', run: () => checkMachines(state) }] : []),
      {
        title: `Turn WireGuard ${word}`,
        async run() {
          const revision = Math.max((await publishedRevision(state)) + 1, Math.floor(systemClock.wallMs()));
          await publish(state, wireguardKeys.settings, wireguardSettingsText({ ...next, revision }));
        },
      },
      {
        title: 'Wait for every machine to restart its proxy',
        async run() {
          const revision = await publishedRevision(state);
          const hasAdopted = ({ metadata }: Node) => Number(metadata.annotations?.[wireguardProgress.revision]) >= revision;
          for (const { metadata } of (await machinesDone(state, hasAdopted)).filter((node) => !isReady(node)))
            print(`[wireguard] Warning: ${metadata.name} is not ready, and follows when it returns`);
        },
      },
      ...(enabled ? [{ title: 'Wait for a path between every two nodes', run: () => meshConnected(state) }] : []),
    ],
  };
}

function runsFlotilla({ status }: Node): boolean {
  return flotillaVersionIn(status?.nodeInfo?.kubeletVersion ?? '') !== undefined;
}

async function publishedRevision(state: StateDir): Promise<number> {
  return (await asAdmin(state.pki, 'return the configuration', downloadSettings)).wireguard?.revision ?? 0;
}

async function publish(state: StateDir, key: string, value: string | null): Promise<void> {
  await asAdmin(state.pki, 'store the configuration', (client) =>
    client.resource(resourceTypes.configMaps).patch(settingsMap.name, { data: { [key]: value } }, settingsMap),
  );
}

/** Waits for the Ready machines, and returns all Nodes. */
function machinesDone(state: StateDir, isDone: (node: Node) => boolean): Promise<readonly Node[]> {
  return waitFor('the machines', nodeWaitMs, async (reached) => {
    const nodes = await listNodes(state);
    const names = nodes
      .filter((node) => isReady(node) && runsFlotilla(node) && !isDone(node))
      .map(({ metadata }) => metadata.name);
    reached(names.join());
    if (names.length > 0) throw new Error(names.join(', '));
    return nodes;
  });
}

async function checkMachines(state: StateDir): Promise<void> {
  const id = randomUUID();
  const answerOf = ({ metadata }: Node) => metadata.annotations?.[wireguardProgress.check]?.split(`${id} `)[1];
  await publish(state, wireguardKeys.check, id);
  const nodes = await machinesDone(state, (node) => answerOf(node) !== undefined);
  await publish(state, wireguardKeys.check, null);
  const problems = nodes.filter(answerOf).map((node) => `  ${node.metadata.name}: ${answerOf(node)?.replace(/[^ -~]/g, ' ')}`);
  if (problems.length > 0)
    throw new ConfigError(`nothing was changed, because these machines cannot run WireGuard:\n${problems.join('\n')}`);
}

async function meshConnected(state: StateDir): Promise<void> {
  await waitFor('the tunnels', nodeWaitMs, async () => {
    const nodes = await listNodes(state);
    const topology = new WireguardTopology(nodes);
    const names = nodes.filter(isReady).map(({ metadata }) => metadata.name);
    const [problem] = names.flatMap((name) => topology.problem(name) ?? []);
    if (problem !== undefined)
      throw new Error(`${problem.cause}. ${problem.fix} To go back, run "flotilla change wireguard off"`);
    return names.every((name) => topology.entry(name) !== undefined) || undefined;
  });
}
