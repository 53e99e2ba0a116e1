import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { kinds } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { Command } from 'commander';
import { integerOption, namesOption } from '../../options.js';
import { startLocalCluster } from '../../servers/local-cluster.js';
import { scoped } from '../../support/cleanup.js';
import { type Polling, pollUntil } from '../../support/poll.js';
import { benchmark } from '../harness/benchmark.js';
import { meterCpu, processUsage } from '../harness/process-usage.js';
import type { Report } from '../harness/report.js';
import { mebibyte } from '../harness/units.js';
import { deployHollowPods, startHollowNodes } from './hollow-process.js';

/** Pods are created in Deployments of this size. */
const podsPerDeployment = 1_000;
/** Time for the work triggered by the last pods to finish. */
const settleMs = 60_000;
const restMs = 60_000;

interface Flags extends Readonly<Record<'startNodes' | 'startPods' | 'restNodes' | 'restPods', number>> {
  readonly only: readonly string[];
}

export const benchCluster: Command = benchmark('cluster', measure)
  .description('One control plane with many hollow nodes: real kubelets without containers, all in one process')
  .addOption(namesOption('only', 'scenarios', ['start', 'rest']))
  .addOption(integerOption('start-nodes', 'nodes for a Deployment, which is timed until all of its pods are Running', 500))
  .addOption(integerOption('start-pods', 'its replicas', 5_000))
  .addOption(integerOption('rest-nodes', 'nodes of an idle cluster, whose resource usage is measured', 1_000))
  .addOption(integerOption('rest-pods', 'its pods', 30_000));

async function measure({ only, startNodes, startPods, restNodes, restPods }: Flags, report: Report): Promise<void> {
  if (only.includes('start')) await scoped(async () => benchStart(await startCluster(startNodes), startPods, report));
  if (only.includes('rest')) await scoped(async () => benchRest(await startCluster(restNodes), restPods, report));
}

interface HollowCluster {
  readonly subject: string;
  readonly client: ApiClient;
  readonly polling: Polling;
  readonly pids: ReadonlyMap<string, number>;
}

async function startCluster(nodes: number): Promise<HollowCluster> {
  const componentArgs = ['controller-manager:--node-cidr-mask-size=28']; // otherwise only 256 nodes get a pod CIDR
  const cluster = await startLocalCluster({ controlPlanes: 1, nodes: 1, bare: true, componentArgs });
  const client = await cluster.client();
  const processes = await cluster.processes();
  const server = processes.find(({ component }) => component === 'apiserver')?.address ?? '';
  const { items: real } = await client.resource(kinds.nodes).list();
  for (const { metadata } of real) await client.resource(kinds.nodes).patch(metadata.name, { spec: { unschedulable: true } });
  const ca = { certFile: join(cluster.stateDir, 'pki/ca.crt'), keyFile: join(cluster.stateDir, 'pki/ca.key') };
  const hollow = startHollowNodes({ ca, server: `https://${server}`, count: nodes });
  const counted = ['store', 'apiserver', 'controller-manager', 'scheduler'];
  const components = processes.filter(({ component }) => counted.includes(component));
  const pids = new Map(components.map(({ component, pid }) => [component, pid])).set('hollow nodes', hollow.pid);
  const polling = { pollMs: 250, timeoutMs: 1_200_000, daemons: [hollow] };
  const areReady = async () => {
    const { items } = await client.resource(kinds.nodes).list();
    const isReady = ({ status }: (typeof items)[number]) =>
      status?.conditions?.some(({ type, status: state }) => type === 'Ready' && state === 'True') === true;
    return items.filter(isReady).length > nodes;
  };
  await pollUntil('all nodes are ready', areReady, polling);
  return { subject: `${nodes} nodes`, client, polling, pids };
}

async function benchStart({ subject, client, polling, pids }: HollowCluster, pods: number, report: Report): Promise<void> {
  const used = meterCpu(pids);
  const beganMs = performance.now();
  await deployHollowPods(client, 'web', pods, polling);
  const seconds = (performance.now() - beganMs) / 1_000;
  const cpu = Object.fromEntries(used().map(([name, ms]) => [name, ms / 1_000]));
  report.add({ measure: `${pods} pods until Running`, subject, figures: { seconds, ...cpu } });
}

async function benchRest({ subject, client, polling, pids }: HollowCluster, pods: number, report: Report): Promise<void> {
  for (let made = 0; made < pods; made += podsPerDeployment)
    await deployHollowPods(client, `web-${made / podsPerDeployment}`, Math.min(podsPerDeployment, pods - made), polling);
  await sleep(settleMs);
  const used = meterCpu(pids);
  await sleep(restMs);
  const percent = used().map(([name, ms]) => [name, (ms * 100) / restMs]);
  report.add({ measure: `${pods} pods at rest, % of a core`, subject, figures: Object.fromEntries(percent) });
  const sizes = [...pids].map(([name, pid]) => [name, Math.round(processUsage(pid).rssBytes / mebibyte)]);
  report.add({ measure: 'memory, MiB', subject, figures: Object.fromEntries(sizes) });
}
