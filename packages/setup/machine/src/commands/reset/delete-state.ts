import { realpathSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { StateDir } from '@flotilla/cluster';
import { type StateEntry, surveyState } from '@flotilla/cluster';
import { removeTree } from '@flotilla/supervisor';
import { isLink, isWithin, pathExists } from '@flotilla/system';

const namedMax = 5;

/** These mark the directory as a cluster's. They are deleted last, so that an interrupted command can be repeated. */
const clusterMarkers = ['cluster.json', 'pki'];

/** The owner's files and mounts, and the links through which the next cluster uses the same disks. */
function belongsToOwner({ path, kind, isOnOwnDisk }: StateEntry): boolean {
  return kind === 'foreign' || (isOnOwnDisk && (kind === 'directory' || !isLink(path)));
}

/**
 * Deletes what Flotilla has created in a state directory, and names the volumes as it does.
 * @param top limits the deletion to this directory of the state
 * @param keeps selects more entries that stay
 */
export async function deleteState(state: StateDir, top: string, keeps: (entry: StateEntry) => boolean): Promise<void> {
  const all = surveyState(state).filter(({ path }) => isWithin(path, top));
  const staying = all.filter((entry) => belongsToOwner(entry) || keeps(entry));
  // A directory stays if something in it stays.
  const doomed = all.filter(({ path }) => !staying.some((entry) => isWithin(entry.path, path)));

  const directories = doomed.filter(({ kind }) => kind === 'directory');
  const trees = doomed.filter(({ path }) => !directories.some((outer) => outer.path !== path && isWithin(path, outer.path)));
  const markers = trees.filter(({ path }) => clusterMarkers.includes(basename(path)));
  const others = trees.filter((tree) => !markers.includes(tree));

  for (const tree of [...others, ...markers]) {
    for (const entry of doomed) {
      if (isWithin(entry.path, tree.path)) announce(entry);
    }
    await removeTree(tree.path);
  }
}

function announce({ path, kind, isOnOwnDisk }: StateEntry): void {
  if (isOnOwnDisk && pathExists(path) && statSync(path).isDirectory())
    console.error(`Warning: deleting only the link ${path}; the files in ${realpathSync(path)} stay`);
  else if (kind === 'volume') console.error(`Deleting the volume ${path}`);
}

/** Says what `wipe` has deleted, judging by what is left. */
export function deletionReport(state: StateDir): string {
  const left = surveyState(state);
  const hasVolumes = left.some(({ kind }) => kind === 'kept' || kind === 'volume');
  const exception = hasVolumes ? ', except for the only copies of volumes' : '';
  const owners = left.filter(belongsToOwner);
  if (owners.length === 0) return `Deleted ${state.root}${exception}`;

  const disks = owners.filter(({ kind }) => kind === 'directory').map(({ path }) => path);
  const files = owners.filter(({ kind, path }) => kind !== 'directory' && basename(path) !== 'lost+found');
  const named = files.slice(0, namedMax).map(({ path }) => path);
  if (files.length > namedMax) named.push(`and ${files.length - namedMax} more`);

  const sentences = [`Deleted Flotilla's files in ${state.root}${exception}`];
  if (disks.length > 0) sentences.push(`Kept the link or mount at ${disks.join(', ')}`);
  if (named.length > 0) sentences.push(`Kept what Flotilla did not create: ${named.join(', ')}`);
  return sentences.join('. ');
}

/** Whether the owner's disk has a store or volumes, as it does after the system's disk was replaced. */
export function hasDataOnOwnDisk(state: StateDir): boolean {
  const all = surveyState(state);
  const disks = all.filter(({ kind, isOnOwnDisk }) => kind === 'directory' && isOnOwnDisk);
  const isData = ({ kind, path }: StateEntry) => kind === 'volume' || (kind === 'own' && /\/store(-\d+)?\/member$/.test(path));
  return all.some((entry) => isData(entry) && disks.some(({ path }) => isWithin(entry.path, path)));
}

/** Whether a state directory is missing, or has only what `wipe` leaves of the owner's disks. */
export function isWiped(state: StateDir): boolean {
  const all = surveyState(state);
  if (all.length === 0) return true;

  const hasClusterFiles = all.some((entry) => entry.kind !== 'directory' && !belongsToOwner(entry));
  return all.some(belongsToOwner) && !hasClusterFiles;
}
