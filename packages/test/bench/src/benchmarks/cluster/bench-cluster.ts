import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Deployment, kinds, type PodSpec } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { TestCluster } from '@flotilla/e2e/harness/cluster.js';
import { Command } from 'commander';
import { integerOption, namesOption, outputOption } from '../../options.js';
import { processUsage } from '../measuring/process-usage.js';
import { Report } from '../measuring/report.js';
import { mebibyte } from '../measuring/units.js';
import { HollowProcess } from './hollow-process.js';

/** Pods are created in Deployments of this size. */
const podsPerDeployment = 1_000;
const pollMs = 250;
/** Time for the work triggered by the last pods to finish. */
const settleMs = 60_000;
const restMs = 60_000;
const timeoutMs = 1_200_000;

interface Flags extends Readonly<Record<'startNodes' | 'startPods' | 'restNodes' | 'restPods', number>> {
  readonly only: readonly string[];
  readonly output?: 'json';
}

export const benchCluster: Command = new Command('cluster')
  .description('One control plane with many hollow nodes: real kubelets without containers, all in one process')
  .addOption(namesOption('only', 'scenarios', ['start', 'rest']))
  .addOption(integerOption('start-nodes', 'nodes for a Deployment, which is timed until all of its pods are Running', 500))
  .addOption(integerOption('start-pods', 'its replicas', 5_000))
  .addOption(integerOption('rest-nodes', 'nodes of an idle cluster, whose resource usage is measured', 1_000))
  .addOption(integerOption('rest-pods', 'its pods', 30_000))
  .addOption(outputOption())
  .action(async ({ only, startNodes, startPods, restNodes, restPods, output }: Flags) => {
    const report = new Report(output === 'json');
    if (only.includes('start')) await withNodes(startNodes, (cluster) => benchStart(cluster, startPods, report));
    if (only.includes('rest')) await withNodes(restNodes, (cluster) => benchRest(cluster, restPods, report));
    report.end();
  });

interface HollowCluster {
  readonly nodes: number;
  readonly client: ApiClient;
  readonly hollow: HollowProcess;
  readonly components: ReadonlyMap<string, number>;
}

async function withNodes(nodes: number, measure: (cluster: HollowCluster) => Promise<void>): Promise<void> {
  const componentArgs = ['controller-manager:--node-cidr-mask-size=28']; // otherwise only 256 nodes get a pod CIDR
  const cluster = await TestCluster.start({ controlPlanes: 1, nodes: 1, bare: true, componentArgs });
  let hollow: HollowProcess | undefined;
  try {
    const client = await cluster.client();
    const processes = await cluster.processes();
    const server = processes.find(({ component }) => component === 'apiserver')?.address ?? '';
    const { items: real } = await client.resource(kinds.nodes).list();
    for (const { metadata } of real) await client.resource(kinds.nodes).patch(metadata.name, { spec: { unschedulable: true } });
    const ca = { certFile: join(cluster.stateDir, 'pki/ca.crt'), keyFile: join(cluster.stateDir, 'pki/ca.key') };
    hollow = new HollowProcess({ ca, server: `https://${server}`, count: nodes });
    const counted = ['store', 'apiserver', 'controller-manager', 'scheduler'];
    const components = processes.filter(({ component }) => counted.includes(component));
    const pids = new Map(components.map(({ component, pid }) => [component, pid]));
    const found = { nodes, client, hollow, components: pids };
    await until(found, async () => {
      const { items } = await client.resource(kinds.nodes).list();
      const isReady = ({ status }: (typeof items)[number]) =>
        status?.conditions?.some(({ type, status: state }) => type === 'Ready' && state === 'True') === true;
      return items.filter(isReady).length > nodes;
    });
    await measure(found);
  } finally {
    await hollow?.stop();
    await cluster.wipe();
  }
}

async function benchStart(cluster: HollowCluster, pods: number, report: Report): Promise<void> {
  const before = usageOf(cluster);
  const beganMs = performance.now();
  await deploy(cluster, 'web', pods);
  const seconds = (performance.now() - beganMs) / 1_000;
  const cpu = cpuSeconds(before, usageOf(cluster));
  report.add({ measure: `${pods} pods until Running`, subject: `${cluster.nodes} nodes`, figures: { seconds, ...cpu } });
}

async function benchRest(cluster: HollowCluster, pods: number, report: Report): Promise<void> {
  for (let made = 0; made < pods; made += podsPerDeployment)
    await deploy(cluster, `web-${made / podsPerDeployment}`, Math.min(podsPerDeployment, pods - made));
  await sleep(settleMs);
  const before = usageOf(cluster);
  await sleep(restMs);
  const after = usageOf(cluster);
  const subject = `${cluster.nodes} nodes`;
  const percent = Object.entries(cpuSeconds(before, after)).map(([name, seconds]) => [name, (seconds * 100_000) / restMs]);
  report.add({ measure: `${pods} pods at rest, % of a core`, subject, figures: Object.fromEntries(percent) });
  const sizes = [...after].map(([name, { rssBytes }]) => [name, Math.round(rssBytes / mebibyte)]);
  report.add({ measure: 'memory, MiB', subject, figures: Object.fromEntries(sizes) });
}

/** Creates a Deployment and waits until its status reports all pods ready. */
async function deploy(cluster: HollowCluster, name: string, replicas: number): Promise<void> {
  const deployments = cluster.client.resource(kinds.deployments);
  await deployments.create(hollowDeployment(name, replicas));
  await until(cluster, async () => {
    const { status } = await deployments.get(name, { namespace: 'default' });
    return status?.readyReplicas === replicas;
  });
}

export const hollowPodSpec: PodSpec = {
  containers: [{ name: 'main', image: 'hollow', resources: { requests: { cpu: '10m', memory: '10Mi' } } }],
  automountServiceAccountToken: false,
};

export function hollowDeployment(name: string, replicas: number): Deployment {
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'default' },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: hollowPodSpec } },
  };
}

async function until({ hollow }: Pick<HollowCluster, 'hollow'>, done: () => Promise<boolean>): Promise<void> {
  const beganMs = performance.now();
  while (!(await done())) {
    if (hollow.hasEnded) throw new Error('the hollow node process exited');
    if (performance.now() - beganMs > timeoutMs) throw new Error(`timed out after ${timeoutMs} ms`);
    await sleep(pollMs);
  }
}

type Usages = ReadonlyMap<string, ReturnType<typeof processUsage>>;

function usageOf({ components, hollow }: HollowCluster): Usages {
  return new Map([...components, ['hollow nodes', hollow.pid] as const].map(([name, pid]) => [name, processUsage(pid)]));
}

function cpuSeconds(before: Usages, after: Usages): Record<string, number> {
  return Object.fromEntries([...after].map(([name, { cpuMs }]) => [name, (cpuMs - (before.get(name)?.cpuMs ?? 0)) / 1_000]));
}
