import type { Command } from 'commander';
import { integersOption, namesOption, roundsOption } from '../../options.js';
import type { Subject } from '../../servers/programs.js';
import { measureMemory } from '../churn.js';
import { benchmark } from '../harness/benchmark.js';
import { subjectsOf } from '../harness/builds.js';
import type { Report } from '../harness/report.js';
import type { Figures } from '../harness/rounds.js';
import { measureCheckPerf } from '../store/check-perf.js';
import { measureDeployment, measureIdle } from './control-plane.js';
import { measureFlood } from './flood.js';
import { measureLargeCluster } from './large-cluster.js';
import { measureRequests, measureScale } from './requests.js';
import { measureStart } from './start.js';

const scenarios = ['start', 'requests', 'deployment', 'check-perf', 'idle', 'scale', 'flood', 'memory', 'large'] as const;

interface Flags {
  readonly only: readonly string[];
  readonly rounds: number;
  readonly nodes: readonly number[];
  readonly stock: boolean;
}

export const benchVersus: Command = benchmark('versus', compare)
  .description('Flotilla and stock Kubernetes in turns, on fresh processes, with the same clients')
  .addOption(namesOption('only', 'scenarios', scenarios))
  .addOption(roundsOption())
  .addOption(integersOption('nodes', 'cluster sizes for "large"', [250, 500, 1_000]))
  .option('--no-stock', 'measure only Flotilla')
  .addHelpText(
    'after',
    '\nNeeds h2load, kubectl, etcd, etcdctl, kube-apiserver, kube-controller-manager and kube-scheduler on PATH, and an idle machine.',
  );

async function compare({ only, rounds, nodes, stock }: Flags, report: Report): Promise<void> {
  const both = (measure: (subject: Subject) => Promise<Figures>) => () => report.addTable(subjectsOf(stock), rounds, measure);
  const run: Record<(typeof scenarios)[number], () => Promise<void>> = {
    start: both(measureStart),
    requests: both(measureRequests),
    deployment: both(measureDeployment),
    'check-perf': both((subject) => measureCheckPerf(subject === 'stock' ? 'etcd' : 'flotilla', 'l', true)),
    idle: both(measureIdle),
    scale: () => report.addTable(subjectsOf(), rounds, measureScale),
    flood: () => report.addTable(subjectsOf(), rounds, measureFlood),
    memory: () => report.addTable(subjectsOf(), rounds, measureMemory),
    large: both((subject) => measureLargeCluster(subject, nodes)),
  };
  for (const name of scenarios.filter((one) => only.includes(one))) {
    report.startSection(name);
    await run[name]();
  }
}
