import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { kinds, type Pod } from '@flotilla/api';
import { silentLogger } from '@flotilla/base';
import { ApiClient, InformerFactory, loadKubeconfig } from '@flotilla/client';
import { systemClock, systemRandom } from '@flotilla/process';
import { ServerUnderTest } from '../../servers/server-under-test.js';
import { writeKubeconfig } from '../../servers/write-kubeconfig.js';
import { createBenchNamespace, benchNamespace as namespace } from '../apiserver/bench-pod.js';
import { each } from '../measuring/each.js';
import { processUsage } from '../measuring/process-usage.js';
import type { Report } from '../measuring/report.js';
import { median } from '../measuring/statistics.js';
import { SchedulerProcess } from './scheduler-process.js';
import { allocatable, requests, shapeOf, type Workload, workloads, zoneLabel, zones } from './workloads.js';

export interface EndToEndOptions {
  readonly nodes: number;
  readonly pods: number;
  readonly runs: number;
  readonly only: readonly string[];
  /** Path of a kube-scheduler. */
  readonly peer: string | undefined;
}

interface Result {
  readonly perSecond: number;
  readonly schedulerUs: number;
  readonly serverUs: number;
}

const pollMs = 20;
const timeoutMs = 300_000;

/**
 * Creates and binds pods through an API server, alternating between Flotilla's scheduler and a
 * kube-scheduler.
 */
export async function benchEndToEnd(options: EndToEndOptions, report: Report): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-scheduling-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true })); // also cleans up after an interrupt
  const server = await ServerUnderTest.start();
  const kubeconfig = join(folder, 'kubeconfig');
  writeKubeconfig(kubeconfig, server.target);
  const connection = await loadKubeconfig(kubeconfig);
  const client = new ApiClient({ connection, clock: systemClock, random: systemRandom, log: silentLogger, userAgent: 'bench' });
  const bound = new BoundPods(client);
  try {
    await prepare(client, options.nodes);
    await bound.start();
    const peers = { flotilla: undefined, ...(options.peer !== undefined && { 'kube-scheduler': options.peer }) };
    const [serverPid = 0] = server.target.pids;
    for (const [measure, workload] of Object.entries(workloads)) {
      if (!options.only.includes(measure)) continue;
      const results = new Map<string, Result[]>(Object.keys(peers).map((subject) => [subject, []]));
      for (let run = 0; run <= options.runs; run++) {
        for (const [subject, peer] of Object.entries(peers)) {
          const scheduler = new SchedulerProcess(kubeconfig, peer);
          const result = await schedule(client, bound, options.pods, workload, [scheduler.pid, serverPid]);
          await scheduler.stop();
          if (run > 0) results.get(subject)?.push(result); // the first run warms up the server
        }
      }
      for (const [subject, all] of results) {
        const middle = (figure: (result: Result) => number) => Math.round(median(all.map(figure)));
        const figures = {
          'pods/s': middle(({ perSecond }) => perSecond),
          'scheduler µs/pod': middle(({ schedulerUs }) => schedulerUs),
          'server µs/pod': middle(({ serverUs }) => serverUs),
        };
        report.add({ measure: `${measure}, end to end`, subject, figures });
      }
    }
  } finally {
    bound.stop();
    await client.close();
    await server.wipe();
  }
}

async function prepare(client: ApiClient, count: number): Promise<void> {
  await createBenchNamespace(client);
  const nodes = client.resource(kinds.nodes);
  await each(count, async (i) => {
    const labels = { 'kubernetes.io/hostname': `n${i}`, [zoneLabel]: `z${i % zones}` };
    await nodes.create({ apiVersion: 'v1', kind: 'Node', metadata: { name: `n${i}`, labels }, spec: {} });
    const status = { allocatable, capacity: allocatable, conditions: [{ type: 'Ready', status: 'True' }] };
    await nodes.patchStatus(`n${i}`, { status }, { type: 'merge' });
    await nodes.patch(`n${i}`, { spec: { taints: null } }, { type: 'merge' }); // remove the not-ready taint that new nodes get
  });
}

async function schedule(
  client: ApiClient,
  bound: BoundPods,
  count: number,
  workload: Workload,
  pids: readonly [number, number],
): Promise<Result> {
  const create = (index: number, name: string) => {
    const { labels, spec } = shapeOf(index, workload);
    const containers = [{ name: 'c', image: 'i', resources: { requests } }];
    const metadata = { name, namespace, labels };
    return client.resource(kinds.pods).create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, ...spec } });
  };
  await create(0, 'first');
  await bound.reach(1); // the first binding shows that the scheduler is running and its caches are synced
  const used = () => pids.map((pid) => processUsage(pid).cpuMs);
  const before = used();
  const beganMs = performance.now();
  await each(count, (i) => create(i, `p${i}`));
  await bound.reach(count + 1);
  const tookMs = bound.lastMs - beganMs;
  const [schedulerUs = 0, serverUs = 0] = used().map((ms, i) => ((ms - (before[i] ?? 0)) * 1_000) / count);
  await client.resource(kinds.pods).deleteCollection({ namespace, gracePeriodSeconds: 0 });
  await bound.reach(0);
  return { perSecond: (count * 1_000) / tookMs, schedulerUs, serverUs };
}

/** Counts pods that have a node. */
class BoundPods {
  readonly #client: ApiClient;
  readonly #stop = new AbortController();
  readonly #names = new Set<string>();
  /** When the latest bound pod was seen, by `performance.now()`. */
  lastMs = 0;

  constructor(client: ApiClient) {
    this.#client = client;
  }

  async start(): Promise<void> {
    const factory = new InformerFactory(this.#client);
    const pods = factory.informer(kinds.pods);
    const see = ({ metadata: { name = '' }, spec }: Pod) => {
      if ((spec.nodeName ?? '') === '' || this.#names.has(name)) return;
      this.#names.add(name);
      this.lastMs = performance.now();
    };
    pods.addHandler({
      added: see,
      updated: (_before, pod) => see(pod),
      deleted: ({ metadata }) => void this.#names.delete(metadata.name ?? ''),
    });
    void factory.run(this.#stop.signal).catch(() => {});
    await pods.synced(this.#stop.signal);
  }

  async reach(count: number): Promise<void> {
    const untilMs = performance.now() + timeoutMs;
    while (this.#names.size !== count) {
      if (performance.now() > untilMs) throw new Error(`${this.#names.size} pods have a node, not ${count}`);
      await sleep(pollMs);
    }
  }

  stop(): void {
    this.#stop.abort();
  }
}
