import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError } from '@flotilla/base';
import { pathExists, readUnlessMissing, writeFileAtomic } from '@flotilla/system';
import { danglingLinkProblem, isWithin, mountPoints } from '@flotilla/system/internal/own-disk.js';
import type { StateDir } from '../state-dir.js';
import { mountsName } from './layout.js';
import { surveyState } from './survey.js';

type State = Pick<StateDir, 'root'>;

/** The mount point that holds each directory on a disk of its own. Without its disk, a mount point looks like an empty directory. */
type Mounts = Readonly<Record<string, string>>;

function directoriesOnOwnDisks(state: State): readonly string[] {
  return surveyState(state).flatMap(({ path, kind, isOnOwnDisk }) => (kind === 'directory' && isOnOwnDisk ? path : []));
}

function readRecord(file: string): Mounts {
  const text = readUnlessMissing(file, 'ENOTDIR');
  try {
    return { ...JSON.parse(text || '{}') };
  } catch {
    throw new ConfigError(`${file} is damaged; check that this machine's disks are mounted, and delete it`);
  }
}

/** The recorded mounts that are gone, although their directories are still in the same place. */
function unmounted({ root }: State): Mounts {
  const mounts = mountPoints();
  // A copy of the state directory has the record of its original.
  const isMissing = ([path, mount]: readonly [string, string]) =>
    isWithin(path, root) && !mounts.includes(mount) && pathExists(path) && isWithin(realpathSync(path), mount);
  return Object.fromEntries(Object.entries(readRecord(join(root, mountsName))).filter(isMissing));
}

/** Records the mounts that hold parts of the state. One that is missing now stays in the record. */
export function recordMounts(state: State): void {
  const mounts = mountPoints().toSorted((a, b) => b.length - a.length);
  const record = { ...unmounted(state) };
  // The record is on the disk of the state directory itself, so it could not tell that this one is missing.
  for (const path of directoriesOnOwnDisks(state).filter((path) => path !== state.root && pathExists(path))) {
    const mount = mounts.find((candidate) => isWithin(realpathSync(path), candidate));
    if (mount !== undefined) record[path] ??= mount;
  }

  const file = join(state.root, mountsName);
  const text = JSON.stringify(record);
  if (text !== (readUnlessMissing(file) || '{}')) writeFileAtomic(file, text);
}

/** The problem and its fix for each part of the state whose disk is missing. */
export function missingDisks(state: State): readonly string[] {
  const fix = `mount it, or delete ${join(state.root, mountsName)} if you no longer use that disk`;
  return [
    ...directoriesOnOwnDisks(state).flatMap((path) => danglingLinkProblem(path) ?? []),
    ...Object.entries(unmounted(state)).map(([path, mount]) => `the disk of ${path} is not mounted at ${mount}; ${fix}`),
  ];
}

/** @throws ConfigError, because a command would take the files on a missing disk for absent */
export function refuseMissingDisks(state: State): void {
  const problems = missingDisks(state);
  if (problems.length > 0) throw new ConfigError(problems.join('\n'));
}
