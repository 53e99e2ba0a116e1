import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { interruptionLimitMs } from '@flotilla/e2e/harness/pod-client.js';
import { Argument, Command } from 'commander';
import { namesOption, outputOption } from '../../options.js';
import { Report } from '../measuring/report.js';
import { type Fault, faults, hostsOf } from './clusters.js';
import type { Outcome } from './trial.js';
import type { WorkerSpec } from './worker.js';

interface Options {
  readonly hosts: readonly string[];
  readonly faults: readonly Fault[];
  readonly virtualIp: boolean;
  readonly output?: 'json';
}

export const benchHostLoss: Command = new Command('host-loss')
  .description('How long clients in pods see errors when each host in turn is stopped, cut off or paused. Requires root')
  .addArgument(new Argument('<cluster>', 'the kind of cluster').choices(Object.keys(hostsOf)))
  .addOption(namesOption('hosts', 'hosts to lose', [...hostsOf.local, ...hostsOf.machines]))
  .addOption(namesOption('faults', 'faults to inject', faults))
  .option('--virtual-ip', 'give the machines a virtual IP', false)
  .addOption(outputOption())
  .action(measure);

async function measure(cluster: WorkerSpec['cluster'], options: Options): Promise<void> {
  const known: readonly string[] = hostsOf[cluster];
  const isDefault = benchHostLoss.getOptionValueSource('hosts') === 'default';
  const hosts = isDefault ? known : options.hosts;
  if (hosts.some((host) => !known.includes(host))) benchHostLoss.error(`--hosts: this cluster has only ${known.join(', ')}`);
  if (options.virtualIp && cluster === 'local') benchHostLoss.error('--virtual-ip: a local cluster has none');

  const report = new Report(options.output === 'json');
  report.note('Seconds from the fault to the last failed request; "subject" is what the host was leading.');
  const violations: string[] = [];
  const succeeded = await runWorker({ cluster, virtualIp: options.virtualIp, faults: options.faults, hosts }, (outcome) => {
    report.add(outcome.row);
    violations.push(...outcome.violations.map((text) => `${outcome.row.measure}: ${text}`));
  });
  if (!succeeded) violations.push('the trials did not finish');
  report.end();
  if (violations.length === 0) return;
  console.error(`\nNot working ${interruptionLimitMs / 1_000} s after the fault:\n${violations.join('\n')}`);
  process.exitCode = 1;
}

/**
 * Runs a benchmark worker in its own Linux network, PID and mount namespaces, so that it cannot reach other
 * hosts and leaves no processes or mounts behind.
 */
async function runWorker(spec: WorkerSpec, onOutcome: (outcome: Outcome) => void): Promise<boolean> {
  const namespaces = ['--net', '--pid', '--kill-child', '--mount-proc', 'sh', '-c', 'ip link set lo up && "$@"; exit $?', 'sh'];
  const program = [process.execPath, fileURLToPath(new URL('./worker.js', import.meta.url)), JSON.stringify(spec)];
  const worker = spawn('unshare', [...namespaces, ...program], { stdio: ['ignore', 'pipe', 'inherit'] });
  process.once('exit', () => worker.kill('SIGKILL'));
  createInterface(worker.stdout).on('line', (line) => onOutcome(JSON.parse(line)));
  const [code] = await once(worker, 'close');
  return code === 0;
}
