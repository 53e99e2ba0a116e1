import { errorMessage, parseGoDuration, shellWords } from '@flotilla/base';
import { cliCommandName, openCluster } from '@flotilla/cluster';
import { release, restart, rollBack, type SessionOptions } from '@flotilla/deploy';
import { ConfigError } from '@flotilla/process';
import { Option } from 'commander';
import { interruptible } from '../backup/signals.js';
import { defineCommand } from '../command.js';
import { addManifestFlags, type ManifestFlags } from '../manifest-flags.js';
import { planImages } from './images/index.js';
import { readInput } from './read-input.js';

type Flags = Omit<ManifestFlags, 'filename'> & {
  readonly filename?: readonly string[];
  readonly secret?: readonly string[];
  readonly dryRun?: boolean;
  readonly timeout: string;
  readonly rollback?: readonly string[];
  readonly restart?: readonly string[];
};

const repeated = (value: string, earlier: readonly string[] = []) => [...earlier, value];

export const deploy = defineCommand<Flags>({
  name: 'deploy',
  description: 'Release an application: check its manifests, load its images, apply them in order, and wait until it serves',
  options(command) {
    addManifestFlags(command, { isOptional: true });
    const ofFiles = ['filename', 'recursive', 'secret'];
    command
      // Not --env-file, which Node.js takes for its own flag wherever it is on the command line.
      .option('--secret <name=file>', 'release a .env file as the Secret of that name; repeatable', repeated)
      .option('--dry-run', 'print the plan, and change nothing')
      .option('--timeout <duration>', 'how long to wait for each Job, and for workloads', '5m')
      .addOption(
        new Option('--rollback <kind/name[@revision],...>', 'instead of a release, give workloads their earlier pods')
          .argParser(repeated)
          .conflicts([...ofFiles, 'restart']),
      )
      .addOption(
        new Option('--restart <kind/name,...>', 'instead of a release, replace the pods of workloads')
          .argParser(repeated)
          .conflicts(ofFiles),
      );
  },
  async run(_, flags) {
    const timeoutMs = parseTimeout(flags.timeout);
    const work = workOf(flags);

    const client = await openCluster(flags);
    try {
      const hasSucceeded = await interruptible((signal) =>
        work({
          client,
          signal,
          timeoutMs,
          namespace: flags.namespace,
          isDryRun: flags.dryRun === true,
          print: (line) => console.log(line),
          printError: (text) => console.error(text),
          command: (...words) => commandFor(flags, words),
        }),
      );
      return hasSucceeded ? 0 : 1;
    } finally {
      await client.close();
    }
  },
});

function workOf(flags: Flags): (options: SessionOptions) => Promise<boolean> {
  const { filename, rollback, restart: restarted } = flags;
  if (rollback !== undefined) return (options) => rollBack(options, rollback.join(','));
  if (restarted !== undefined) return (options) => restart(options, restarted.join(','));
  if (filename === undefined) throw new ConfigError('name the manifests with -f FILE or -f DIRECTORY');

  const input = readInput({ ...flags, filename });
  return (options) => release({ ...options, ...input, planImages });
}

function parseTimeout(text: string): number {
  try {
    const timeoutMs = parseGoDuration(text);
    if (timeoutMs <= 0) throw new RangeError('it must be positive');
    return timeoutMs;
  } catch (error) {
    throw new ConfigError(`--timeout: ${errorMessage(error)}; want a duration such as 90s or 10m`);
  }
}

/** A command for the cluster that this one acts on. `KUBECONFIG` needs no flag, because it applies to both. */
function commandFor({ kubeconfig, context, selection }: Flags, words: readonly string[]): string {
  const isGiven = kubeconfig !== undefined && context === undefined;
  const cluster = isGiven ? ` --kubeconfig ${shellWords(kubeconfig)}` : selection;
  return `${shellWords(cliCommandName(process.cwd()), ...words)}${cluster}`;
}
