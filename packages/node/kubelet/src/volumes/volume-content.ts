import { ignoreCodes } from '@flotilla/base';
import { volumeAccess } from '@flotilla/runtimes';

/** What a new file system or export has. */
export const blankNames = ['lost+found', '.snapshot', '.zfs'];

/** A directory that cannot be listed counts as having data, so that no restore takes it for empty. */
export async function hasData(directory: string): Promise<boolean> {
  return (await volumeAccess.run(directory, 'hasEntries', directory, blankNames).catch(ignoreCodes('EACCES', 'ENOTDIR'))) ?? true;
}
