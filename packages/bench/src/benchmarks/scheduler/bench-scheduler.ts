import { parseArgs } from 'node:util';
import { makeNode, makePod, SimulatedCluster } from '@flotilla/scheduler/testing';
import { Report } from '../measuring/report.js';
import { median } from '../measuring/statistics.js';
import { costBetween, takeStock } from '../measuring/stock.js';
import { benchEndToEnd } from './end-to-end.js';
import { allocatable, requests, shapeOf, type Workload, workloads, zoneLabel, zones } from './workloads.js';

const usage = `usage: pnpm bench scheduler [--only plain|spreading|anti-affinity] [--runs 5] [-o json]
  [--nodes 5000] [--pods 10000]                          scheduling alone
  [--server-nodes 1000] [--server-pods 5000]             with an API server; 0 nodes skips this
  [--peer FILE]                                          also measure this kube-scheduler

Measures pods scheduled per second: first in-process against a fake cluster with no latency, then as a daemon against an API server.`;

interface Result {
  readonly perSecond: number;
  /** Of all threads of this process, for one pod: what a busy machine does not change much. */
  readonly cpuUs: number;
}

/** Scheduling alone: no API server, no network, no other process. */
export async function benchScheduler(args: readonly string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const sizes = { nodes: text, pods: text, 'server-nodes': text, 'server-pods': text, runs: text };
  const options = { ...sizes, only: text, peer: text, output: { ...text, short: 'o' }, help: { type: 'boolean' } } as const;
  const { values } = parseArgs({ args: [...args], options });
  if (values.help === true) {
    console.log(usage);
    return;
  }
  const { nodes = 5_000, pods = 10_000, runs = 5, only, peer } = values;
  const report = new Report(values.output === 'json');
  for (const [measure, spec] of Object.entries(workloads)) {
    if (Number(nodes) === 0 || (only !== undefined && only !== measure)) continue;
    await placeAll(Number(nodes), Number(pods), spec); // until code is compiled
    const results: Result[] = [];
    for (let run = 0; run < Number(runs); run++) results.push(await placeAll(Number(nodes), Number(pods), spec));
    const rates = results.map(({ perSecond }) => perSecond);
    const figures = {
      ...{ 'pods/s': median(rates), lowest: Math.min(...rates), highest: Math.max(...rates) },
      'CPU µs/pod': median(results.map(({ cpuUs }) => cpuUs)),
    };
    report.add({ measure, subject: `${nodes} nodes`, figures });
  }
  const { 'server-nodes': serverNodes = 1_000, 'server-pods': serverPods = 5_000 } = values;
  const size = { nodes: Number(serverNodes), pods: Number(serverPods), runs: Number(runs) };
  if (size.nodes > 0) await benchEndToEnd({ ...size, only, peer }, report);
  report.end();
}

/** From the moment when all pods are there until the last is bound. */
async function placeAll(nodes: number, count: number, workload: Workload): Promise<Result> {
  const cluster = new SimulatedCluster();
  for (let i = 0; i < nodes; i++) {
    const labels = { [zoneLabel]: `z${i % zones}` };
    cluster.scheduler.nodeAppeared(makeNode(`n${i}`, { labels, status: { allocatable } }));
  }
  const pods = Array.from({ length: count }, (_, i) => makePod(`p${i}`, { ...requests, ...shapeOf(i, workload) }));
  const before = takeStock([]);
  cluster.create(...pods);
  while (cluster.bindings.length < count) {
    if (cluster.failures.length > 0) throw new Error(`${cluster.failures[0]?.pod}: ${cluster.failures[0]?.message}`);
    await new Promise((resolve) => setImmediate(resolve));
  }
  const after = takeStock([]);
  await cluster.stop();
  return {
    perSecond: Math.round((count * 1_000) / (after.atMs - before.atMs)),
    cpuUs: Math.round(costBetween(before, after, count).generatorCpuUs),
  };
}
