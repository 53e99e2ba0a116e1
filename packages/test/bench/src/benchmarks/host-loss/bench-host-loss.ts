import { output } from '@flotilla/e2e/harness/command.js';
import { interruptionLimitMs, podClientObjects } from '@flotilla/e2e/harness/pod-client.js';
import { Argument, type Command } from 'commander';
import { namesOption } from '../../options.js';
import { defer, scoped, temporaryDirectory } from '../../support/cleanup.js';
import { benchmark } from '../harness/benchmark.js';
import { enterNamespaces } from '../harness/namespaces.js';
import type { Report } from '../harness/report.js';
import { type Fault, faults, hostsOf, isPossible, startLocal, startMachines } from './clusters.js';
import { runTrial } from './trial.js';

interface Options {
  readonly cluster: keyof typeof hostsOf;
  readonly hosts: readonly string[];
  readonly faults: readonly Fault[];
  readonly virtualIp: boolean;
}

export const benchHostLoss: Command = benchmark('host-loss', measure)
  .description('How long clients in pods see errors when each host in turn is stopped, cut off or paused. Requires root')
  .addArgument(new Argument('<cluster>', 'the kind of cluster').choices(Object.keys(hostsOf)))
  .addOption(namesOption('hosts', 'hosts to lose', [...hostsOf.local, ...hostsOf.machines]))
  .addOption(namesOption('faults', 'faults to inject', faults))
  .option('--virtual-ip', 'give the machines a virtual IP', false);

async function measure({ cluster: kind, ...options }: Options, report: Report, command: Command): Promise<void> {
  const known: readonly string[] = hostsOf[kind];
  const isDefault = command.getOptionValueSource('hosts') === 'default';
  const hosts = isDefault ? known : options.hosts;
  if (hosts.some((host) => !known.includes(host))) command.error(`--hosts: this cluster has only ${known.join(', ')}`);
  if (options.virtualIp && kind === 'local') command.error('--virtual-ip: a local cluster has none');

  await enterNamespaces({ hasOwnPids: true });
  report.note('Seconds from the fault to the last failed request; "subject" is what the host was leading.');
  const witness = temporaryDirectory();
  const cluster = kind === 'local' ? await startLocal() : await startMachines(witness, options.virtualIp);
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: podClientObjects('default', cluster.nodes, witness) });
  const flags = [`--kubeconfig=${cluster.kubeconfig}`, `--cache-dir=${witness}/cache`, '--validate=false'];
  await output('kubectl', ['create', ...flags, '-f', '-'], { stdin });
  const violations: string[] = [];
  defer(() => failOn(violations)); // also if a later trial throws
  for (const fault of options.faults)
    for (const host of hosts.filter((host) => isPossible(fault, host))) {
      const outcome = await scoped(() => runTrial(cluster, witness, fault, host));
      report.add(outcome.row);
      violations.push(...outcome.violations.map((text) => `${outcome.row.measure}: ${text}`));
    }
}

function failOn(violations: readonly string[]): void {
  if (violations.length === 0) return;
  console.error(`\nNot working ${interruptionLimitMs / 1_000} s after the fault:\n${violations.join('\n')}`);
  process.exitCode = 1;
}
