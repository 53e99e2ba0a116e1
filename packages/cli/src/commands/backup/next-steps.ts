import { join } from 'node:path';
import type { PreparedRestore } from '@flotilla/backup';
import { manifestsDirectory, type StateDir, writePrivate } from '@flotilla/cluster';
import { restoredInit } from '@flotilla/machine';

const quoted = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** Says how to start a prepared cluster. For machines, it writes the configuration file that the command names. */
export function startText(state: StateDir, { setup }: PreparedRestore, isCompose: boolean): string {
  if (isCompose) return 'Start the cluster with "docker compose up -d --wait".';
  if (setup?.machine === undefined)
    return 'Start the cluster with "flotilla up", or with "flotilla init" here and "flotilla join" on the other machines.';
  const { config, flags } = restoredInit(setup.machine, setup.addresses);
  const path = join(state.root, 'restored-init.yaml');
  writePrivate(path, config);
  const command = ['flotilla', 'init', `--config=${path}`, ...flags].map(quoted).join(' ');
  return `Start the cluster with its former settings, after changing the addresses that have changed. Then join the other machines.\n\n  ${command}\n`;
}

/** Says what has become of the manifests and the backup schedules. */
export function setupLines(state: StateDir, { setup, hasManifests, resumedSchedule }: PreparedRestore): readonly string[] {
  if (setup === undefined) return ['Then run "flotilla backup schedule" again, if the cluster had a schedule.'];
  const directory = manifestsDirectory(state);
  const manifests = hasManifests
    ? `The manifests are in ${directory}.`
    : `${directory} exists, so the backup's manifests are left out.`;
  return [
    ...(Object.keys(setup.manifests).length > 0 ? [manifests] : []),
    ...setup.schedules.map(({ location, everyMs, keep }) =>
      location === resumedSchedule
        ? `Backups to ${location} continue, and delete old ones. If the original cluster still runs, restore again with --no-schedule.`
        : `To continue its backups: flotilla backup schedule --repository ${quoted(location)} --every ${everyMs / 60_000}m --keep ${keep}`,
    ),
  ];
}
