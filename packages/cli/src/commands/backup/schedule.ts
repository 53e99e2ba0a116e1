import { removeSchedule, reportChecks, repositorySettings, setSchedule, withControlPlane } from '@flotilla/backup';
import { ConfigError, durationFlag, withProgress } from '@flotilla/process';
import { defineCommand } from '../command.js';
import { addPkiFlag, addRepositoryFlags, type PkiFlags, type RepositoryFlags, stateOf } from './flags.js';
import { consoleReporter, openingRepositoryText } from './output.js';
import { exitOnSignals } from './signals.js';

type ScheduleFlags = PkiFlags & RepositoryFlags & { readonly every: number; readonly keep: string };

export const schedule = defineCommand<ScheduleFlags>({
  name: 'schedule',
  description: 'Have this control plane save backups to a repository, starting now; the others take over while it is lost',
  options(command) {
    addPkiFlag(command);
    addRepositoryFlags(command);
    durationFlag(command, 'every', 'the interval between backups', '24h');
    command.option('--keep <count>', "how many of this cluster's backups stay in the repository", '7');
  },
  async run(_, flags) {
    if (flags.repository === undefined) throw new ConfigError('pass --repository with a directory or s3:https://ENDPOINT/BUCKET');
    exitOnSignals();
    const repository = repositorySettings(flags.repository, flags.passwordFile, process.env);
    const settings = { repository, everyMs: flags.every, keep: Number(flags.keep) };
    const others = await withControlPlane(stateOf(flags), (plane) =>
      withProgress(openingRepositoryText, setSchedule(plane, settings, consoleReporter())),
    );
    console.log('Backups are scheduled, and the first starts now. Keep the password elsewhere too: a restore needs it.');
    printRemaining(others);
    await withControlPlane(stateOf(flags), (plane) => reportChecks(plane, consoleReporter()));
    return 0;
  },
});

type UnscheduleFlags = PkiFlags & { readonly host?: string };

export const unschedule = defineCommand<UnscheduleFlags>({
  name: 'unschedule',
  description: "Stop this control plane's scheduled backups, and keep the existing ones",
  options(command) {
    addPkiFlag(command);
    command.option('--host <name>', 'stop the schedule that was set on this other control plane, which may be lost');
  },
  async run(_, flags) {
    const others = await withControlPlane(stateOf(flags), (plane) => removeSchedule(plane, flags.host));
    console.log(`${flags.host ?? 'This control plane'} has no backup schedule now.`);
    printRemaining(others);
    return 0;
  },
});

function printRemaining(hosts: readonly string[]): void {
  for (const host of hosts)
    console.log(`The schedule that was set on ${host} continues; stop it with "flotilla backup unschedule --host ${host}".`);
}
