import { errorMessage, parseGoDuration, shellWords } from '@flotilla/base';
import { cliCommandName, openCluster } from '@flotilla/cluster';
import { ConfigError, interruptible, withVisibleControls } from '@flotilla/process';
import { checkApplicationName } from '@flotilla/records';
import { defineCommand } from '../command.ts';
import { terminalQuestions } from '../confirm.ts';
import { addKubeconfigFlag, type KubeconfigFlags } from '../kubeconfig-flag.ts';
import { addComposeFlags } from './from-compose.ts';
import { addReleaseFlags, type FileFlags, releaseWork } from './from-files.ts';
import type { Work } from './mode.ts';
import { addRemoveFlags, type RemoveFlags, removeWork } from './remove.ts';
import { addRestartFlags, type RestartFlags, restartWork } from './restart.ts';
import { addRollbackFlags, type RollbackFlags, rollbackWork } from './rollback.ts';
import { addSetFlags, type SetFlags, setWork } from './set.ts';

type Flags = KubeconfigFlags &
  Partial<FileFlags> &
  RollbackFlags &
  SetFlags &
  RestartFlags &
  RemoveFlags & {
    readonly namespace?: string;
    readonly dryRun?: boolean;
    readonly timeout: string;
  };

export const deploy = defineCommand<Flags>({
  name: 'deploy',
  description: 'Release an application from its Compose file or its manifests, and wait until it serves',
  options(command) {
    addKubeconfigFlag(command);
    command
      .option('-n, --namespace <name>', "namespace (default: the context's)")
      .option('--app <name>', 'the application (default: the name of the directory or Compose project)', checkApplicationName)
      .option('--dry-run', 'print the plan, and change nothing')
      .option('--timeout <duration>', 'how long to wait for each Job, for workloads, and for a silent API', '5m')
      .option('--keep-failed', 'after a failure, do not put back what was changed');
    for (const add of [addReleaseFlags, addComposeFlags, addRollbackFlags, addSetFlags, addRestartFlags, addRemoveFlags])
      add(command);
    command.optionsGroup('Options:');
  },
  async run(_, flags) {
    const timeoutMs = parseTimeout(flags.timeout);
    const work = await workOf(flags);

    const client = await openCluster({ ...flags }, timeoutMs);
    try {
      const hasSucceeded = await interruptible((signal) =>
        work({
          client,
          signal,
          timeoutMs,
          namespace: flags.namespace,
          isDryRun: flags.dryRun === true,
          print: (line) => console.log(withVisibleControls(line)),
          printError: (text) => console.error(withVisibleControls(text)),
          ask: terminalQuestions(flags.filename ?? []),
          command: (...words) => commandFor(flags, words),
        }),
      );
      return hasSucceeded ? 0 : 1;
    } finally {
      await client.close();
    }
  },
});

function workOf(flags: Flags): Work | Promise<Work> {
  const { filename, rollback } = flags;
  if (flags.secrets !== undefined && rollback === undefined && filename === undefined)
    throw new ConfigError('--secrets is for --rollback and -f; to release a .env file, pass --secret NAME=FILE');
  if (flags.withData && !flags.remove) throw new ConfigError('--with-data is for --remove');

  if (rollback !== undefined) return rollbackWork(flags);
  if (flags.remove) return removeWork(flags);
  if (flags.set !== undefined || flags.unset !== undefined) return setWork(flags);
  if (flags.restart !== undefined) return restartWork(flags);
  if (filename === undefined) throw new ConfigError('name the files, as in -f compose.yaml or -f DIRECTORY');
  return releaseWork({ ...flags, filename });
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
