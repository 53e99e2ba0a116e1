import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Deployment, kinds } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { TestCluster } from '@flotilla/e2e/harness/cluster.js';
import { processUsage } from '../measuring/process-usage.js';
import { Report } from '../measuring/report.js';
import { mebibyte } from '../measuring/units.js';
import { HollowProcess } from './hollow-process.js';

const usage = `usage: pnpm bench cluster [--only start|rest] [-o json]
  [--start-nodes 500] [--start-pods 5000] [--rest-nodes 1000] [--rest-pods 30000]

start  a Deployment on hollow nodes, until all of its pods are Running
rest   resource usage of an idle control plane with many nodes and pods

Hollow nodes are real kubelets without containers, all in one process.`;

/** Pods come in Deployments of this size: a namespace of a thousand web servers is rare. */
const podsPerDeployment = 1_000;
const pollMs = 250;
/** Until what the last pods set off has ended. */
const settleMs = 60_000;
const restMs = 60_000;
const timeoutMs = 1_200_000;

/** A control plane of one member each, with very many nodes. */
export async function benchCluster(args: readonly string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const sizes = { 'start-nodes': text, 'start-pods': text, 'rest-nodes': text, 'rest-pods': text };
  const options = { ...sizes, only: text, output: { ...text, short: 'o' }, help: { type: 'boolean' } } as const;
  const { values } = parseArgs({ args: [...args], options });
  if (values.help === true) return console.log(usage);
  const size = (name: keyof typeof sizes, otherwise: number) => Number(values[name] ?? otherwise);
  const report = new Report(values.output === 'json');
  if (values.only !== 'rest')
    await withNodes(size('start-nodes', 500), (cluster) => benchStart(cluster, size('start-pods', 5_000), report));
  if (values.only !== 'start')
    await withNodes(size('rest-nodes', 1_000), (cluster) => benchRest(cluster, size('rest-pods', 30_000), report));
  report.end();
}

interface HollowCluster {
  readonly nodes: number;
  readonly client: ApiClient;
  readonly hollow: HollowProcess;
  readonly components: ReadonlyMap<string, number>;
}

async function withNodes(nodes: number, measure: (cluster: HollowCluster) => Promise<void>): Promise<void> {
  const componentArgs = ['controller-manager:--node-cidr-mask-size=28']; // else only 256 nodes get a range
  const cluster = await TestCluster.start({ controlPlanes: 1, nodes: 1, bare: true, componentArgs });
  let hollow: HollowProcess | undefined;
  try {
    const client = await cluster.client();
    const processes = await cluster.processes();
    const server = processes.find(({ component }) => component === 'apiserver')?.address ?? '';
    const { items: real } = await client.resource(kinds.nodes).list();
    for (const { metadata } of real) await client.resource(kinds.nodes).patch(metadata.name, { spec: { unschedulable: true } });
    hollow = new HollowProcess({ kubeconfig: cluster.kubeconfig, server: `https://${server}`, count: nodes });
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

/** Until every pod is Running and ready, as the Deployment's own status tells. */
async function deploy(cluster: HollowCluster, name: string, replicas: number): Promise<void> {
  const deployments = cluster.client.resource(kinds.deployments);
  await deployments.create(hollowDeployment(name, replicas));
  await until(cluster, async () => {
    const { status } = await deployments.get(name, { namespace: 'default' });
    return status?.readyReplicas === replicas;
  });
}

export function hollowDeployment(name: string, replicas: number): Deployment {
  const labels = { app: name };
  const resources = { requests: { cpu: '10m', memory: '10Mi' } };
  const spec = { containers: [{ name: 'main', image: 'hollow', resources }], automountServiceAccountToken: false };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'default' },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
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
