import { resolve } from 'node:path';
import type { Command } from 'commander';
import { integerOption, roundsOption } from '../../options.js';
import { callInMachine } from '../../support/call.js';
import { benchmark } from '../harness/benchmark.js';
import { baselineOption } from '../harness/builds.js';
import type { Report } from '../harness/report.js';
import { measureIdleNode } from './measure-idle-node.js';
import { withLogDirectory } from './sandboxed-node.js';

interface Flags {
  readonly pods: number;
  readonly minutes: number;
  readonly rounds: number;
  readonly kubelet?: string;
  readonly baseline?: string;
}

export const benchIdleNode: Command = benchmark('idle-node', measure)
  .description('CPU time and API requests of a node whose pods do nothing; requires root')
  .addOption(integerOption('pods', 'pods, each with a ConfigMap and a service account token', 100))
  .addOption(integerOption('minutes', 'length of the measurement', 1))
  .option('--kubelet <path>', 'also measure this stock kubelet on containerd')
  .addOption(baselineOption())
  .addOption(roundsOption());

function measure({ pods, minutes, rounds, kubelet, baseline }: Flags, report: Report): Promise<void> {
  const module = new URL('./measure-idle-node.js', import.meta.url);
  const nodes: Record<string, { bundle?: string; kubelet?: string }> = { flotilla: {} };
  if (baseline !== undefined) nodes['baseline'] = { bundle: baseline };
  if (kubelet !== undefined) nodes['stock'] = { kubelet: resolve(kubelet) };
  return report.addTable(nodes, rounds, (node) =>
    withLogDirectory((folder) => callInMachine(module, measureIdleNode, { ...node, pods, minutes, folder })),
  );
}
