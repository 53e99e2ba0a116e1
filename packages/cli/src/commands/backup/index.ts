import { constants } from 'node:os';
import {
  createBackup,
  fileDestination,
  importStore,
  prepareRestore,
  readArchive,
  readManifest,
  removeSchedule,
  reportBytes,
  repositorySettings,
  restoreNamespace,
  restoreVolumes,
  runScheduledBackup,
  setSchedule,
  withControlPlane,
} from '@flotilla/backup';
import { ConfigError, durationFlag, listFlag, withProgress } from '@flotilla/process';
import { renderColumns } from '../columns.js';
import type { Subcommand, SubcommandGroup } from '../command.js';
import { addPkiFlag, addRepositoryFlags, type Flags, repositoryOf, sourceOf, stateOf } from './flags.js';
import { consoleReporter, describeManifest, summaryOf } from './output.js';

const opening = () => 'Opening the repository';

/** Exits through `process.exit`, whose listeners delete temporary files. */
function exitOnSignals(): void {
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => process.exit(128 + constants.signals[name]));
}

const create: Subcommand = {
  name: 'create',
  named: true,
  arguments: '[file]',
  description:
    'Save the store, the keys and all local volumes to a file, "-" or a repository; pods pause while their volumes are copied',
  options(command) {
    addPkiFlag(command);
    addRepositoryFlags(command);
  },
  async run([file], flags: Flags) {
    if (!file === (flags.repository === undefined))
      throw new ConfigError('name one destination: a file, "-" for standard output, or --repository');
    exitOnSignals();
    const repository = repositoryOf(flags);
    const destination = repository ?? fileDestination(String(file));
    const reporter = consoleReporter();
    await withControlPlane(stateOf(flags), async (plane) => {
      if (repository !== undefined) await withProgress(opening, repository.ensure());
      reporter.step(`Saved the backup: ${summaryOf(await createBackup(plane, destination, reporter))}`);
    });
    if (repository === undefined) reporter.step('It is not encrypted, and contains the CA keys and all Secrets');
    return 0;
  },
};

const list: Subcommand = {
  name: 'list',
  stateless: true,
  arguments: '[backup]',
  description: "Show a backup's contents, or the backups in a repository",
  options: addRepositoryFlags,
  async run([name], flags: Flags) {
    const repository = repositoryOf(flags);
    if (repository === undefined || name !== undefined) {
      console.log(describeManifest(await readManifest(sourceOf(name, flags))));
      return 0;
    }
    const rows = (await withProgress(opening, repository.list())).map(({ id, time, hostname }) => ({
      ID: id.slice(0, 8),
      CREATED: new Date(time).toISOString(),
      CLUSTER: hostname,
    }));
    console.log(rows.length === 0 ? 'The repository has no backups.' : renderColumns(rows));
    return 0;
  },
};

const verify: Subcommand = {
  name: 'verify',
  stateless: true,
  arguments: '[backup]',
  description: 'Check every byte of a backup: a file, "-", or an ID in a repository (default: latest)',
  options: addRepositoryFlags,
  async run([name], flags: Flags) {
    const contents = await readArchive(reportBytes(sourceOf(name, flags), 'Reading the backup', consoleReporter()));
    console.log(`The backup is intact: ${summaryOf(contents)}`);
    return 0;
  },
};

const restore: Subcommand = {
  name: 'restore',
  named: true,
  arguments: '[backup]',
  description:
    'Prepare a new cluster from a backup, for "up" or "init" to start; or restore one namespace into a running cluster',
  options(command) {
    addPkiFlag(command);
    addRepositoryFlags(command);
    command.option('-n, --namespace <name>', "create this namespace's missing objects and volumes in the running cluster");
    listFlag(command, 'node', 'OLD=NEW: the node that gets the volumes of an old node');
  },
  async run([name], flags: Flags) {
    exitOnSignals();
    const { namespace, node: nodePairs = [] } = flags;
    const state = stateOf(flags);
    const reporter = consoleReporter();
    const source = reportBytes(sourceOf(name, flags), 'Reading the backup', reporter);
    if (namespace !== undefined) {
      await withControlPlane(state, (plane) => restoreNamespace(plane, source, { namespace, nodePairs, reporter }));
      return 0;
    }
    const contents = await prepareRestore(state, source, nodePairs);
    for (const warning of contents.manifest.warnings) reporter.warn(warning);
    console.log(`Prepared ${state.root} from the backup: ${summaryOf(contents)}
Start the cluster with "flotilla up", or with "flotilla init" here and "flotilla join" on the other machines.
Volumes are copied to the nodes as they become ready; "flotilla status" lists those that remain.
Then run "flotilla backup schedule" again, if the cluster had a schedule.`);
    return 0;
  },
};

const schedule: Subcommand = {
  name: 'schedule',
  named: true,
  description: 'Have this control plane save backups to a repository, starting now',
  options(command) {
    addPkiFlag(command);
    addRepositoryFlags(command);
    durationFlag(command, 'every', 'the interval between backups', '24h');
    command.option('--keep <count>', "how many of this cluster's backups stay in the repository", '7');
  },
  async run(_, flags: Flags) {
    if (flags.repository === undefined) throw new ConfigError('pass --repository with a directory or s3:https://ENDPOINT/BUCKET');
    const repository = repositorySettings(flags.repository, flags.passwordFile, process.env);
    const settings = { repository, everyMs: Number(flags.every), keep: Number(flags.keep) };
    await withControlPlane(stateOf(flags), (plane) => withProgress(opening, setSchedule(plane, settings)));
    console.log('Backups are scheduled, and the first starts now. Keep the password elsewhere too: a restore needs it.');
    return 0;
  },
};

const unschedule: Subcommand = {
  name: 'unschedule',
  named: true,
  description: "Stop this control plane's scheduled backups, and keep the existing ones",
  options: addPkiFlag,
  async run(_, flags: Flags) {
    await withControlPlane(stateOf(flags), removeSchedule);
    console.log('This control plane has no backup schedule now.');
    return 0;
  },
};

const tasks = new Map<string, typeof restoreVolumes>([
  ['import-store', importStore],
  ['restore-volumes', restoreVolumes],
  ['scheduled-backup', runScheduledBackup],
]);

const task: Subcommand = {
  name: 'task',
  arguments: '<name>',
  description: 'Used by the supervisor: run a scheduled backup or a step of a restore',
  options: addPkiFlag,
  async run([name = ''], flags: Flags) {
    const run = tasks.get(name);
    if (run === undefined) throw new ConfigError(`unknown task "${name}"; use one of ${[...tasks.keys()].join(', ')}`);
    // Exit when standard input closes, which means that the parent supervisor has died. The next supervisor restarts this task.
    process.stdin.once('end', () => process.exit(1)).resume();
    await withControlPlane(stateOf(flags), (plane) => run(plane, { ...consoleReporter(), progress: () => {} }));
    return 0;
  },
};

export const backup: SubcommandGroup = {
  name: 'backup',
  description: 'Back up and restore the store, the keys and local volumes',
  subcommands: [create, list, verify, restore, schedule, unschedule, task],
};
