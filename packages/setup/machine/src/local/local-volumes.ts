import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import type { StateDir } from '@flotilla/cluster';
import { surveyState, volumesDisk } from '@flotilla/cluster';
import { keptName } from '@flotilla/system';

/** The paths in a directory, or none if it is missing. A directory that cannot be read is an error. */
export function entries(path: string): readonly string[] {
  try {
    return readdirSync(path).map((name) => join(path, name));
  } catch (error) {
    return ignoreCodes('ENOENT', 'ENOTDIR')(error) ?? [];
  }
}

/** Where `flotilla reset` leaves the volumes that it may not delete. It is on their disk, so that they need not be copied. */
export const keptVolumesOf = ({ root }: StateDir): string => join(volumesDisk({ root }) ?? root, keptName);

/** The directories in which earlier resets have left volumes. */
export function keptDirectories(state: StateDir): readonly string[] {
  return surveyState(state).flatMap(({ path, kind }) => (kind === 'kept' ? path : []));
}

/** The directories of the `standard` volumes in a state directory. Each has the name of its PersistentVolume. */
export function localVolumes({ root }: StateDir): readonly string[] {
  return surveyState({ root }).flatMap(({ path, kind }) => (kind === 'volume' ? path : []));
}
