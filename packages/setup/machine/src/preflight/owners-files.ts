import { dirname, join } from 'node:path';
import type { StateDir } from '@flotilla/cluster';
import { surveyState } from '@flotilla/cluster';
import { isOnOwnDisk } from '@flotilla/system';

/** A repair of the store moves its whole directory aside, and later deletes it, unless that is a link or a mount point. */
export function ownersFilesInStore(state: StateDir): string | undefined {
  const store = join(state.data, 'store');
  const file = surveyState(state).find(({ path, kind }) => kind === 'foreign' && dirname(path) === store);
  if (file === undefined || isOnOwnDisk(store)) return undefined;
  return `${file.path} is not Flotilla's, but ${store} would become the store's directory; move your files out of it`;
}
