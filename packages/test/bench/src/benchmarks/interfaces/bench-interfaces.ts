import { resolve } from 'node:path';
import type { Command } from 'commander';
import { matchingOption, roundsOption } from '../../options.js';
import { callInMachine } from '../../support/call.js';
import { benchmark } from '../harness/benchmark.js';
import { baselineOption, subjectsOf } from '../harness/builds.js';
import type { Report } from '../harness/report.js';
import { withLogDirectory } from '../node/sandboxed-node.js';
import { commandScenarios } from './command-scenarios.js';
import { measureCommands } from './measure-commands.js';
import { measureInterfaces } from './measure-interfaces.js';
import { measureNamespaceRestore } from './namespace-restore.js';
import { scenarios } from './scenarios.js';

interface Flags {
  readonly only: readonly string[];
  readonly rounds: number;
  readonly kubelet?: string;
  readonly baseline?: string;
}

export const benchInterfaces: Command = benchmark('interfaces', measure)
  .description('Logs, exec, cp, port-forward, large volumes and images, commands and the dashboard, at two sizes; requires root')
  .addOption(matchingOption([...Object.keys(scenarios), ...Object.keys(commandScenarios), 'restore']))
  .option('--kubelet <path>', 'also measure this stock kubelet on containerd')
  .addOption(baselineOption())
  .addOption(roundsOption());

async function measure({ only, rounds, kubelet, baseline }: Flags, report: Report): Promise<void> {
  const module = new URL('./measure-interfaces.js', import.meta.url);
  const nodes: Record<string, { bundle?: string; kubelet?: string }> = { flotilla: {} };
  if (baseline !== undefined) nodes['baseline'] = { bundle: baseline };
  if (kubelet !== undefined) nodes['stock'] = { kubelet: resolve(kubelet) };
  const onNode = only.filter((name) => name in scenarios);
  if (onNode.length > 0) {
    await report.addTable(nodes, rounds, (node) =>
      withLogDirectory((folder) => callInMachine(module, measureInterfaces, { ...node, only: onNode, folder })),
    );
  }

  const onCluster = only.filter((name) => name in commandScenarios);
  if (onCluster.length > 0) {
    const commands = new URL('./measure-commands.js', import.meta.url);
    await report.addTable(subjectsOf(), rounds, () => callInMachine(commands, measureCommands, onCluster));
  }
  if (only.includes('restore')) await report.addTable(subjectsOf(), rounds, measureNamespaceRestore);
}
