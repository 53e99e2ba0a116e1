import { chmod, mkdir, realpath, stat } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { errorMessage } from '@flotilla/base';
import { VolumeError } from './payload.js';

/**
 * The part of a volume that a container asked for; a folder that is not there is made. Symbolic links that a pod has put into the volume
 * lead nowhere outside of it.
 * @throws VolumeError
 */
export async function resolveSubPath(volume: string, subPath: string): Promise<string> {
  const root = await realpath(volume); // inside of a container, the node's own links would lead elsewhere
  if (isAbsolute(subPath) || subPath.split('/').includes('..'))
    throw new VolumeError(`subPath must be a relative path without "..": ${subPath}`);
  let at = root;
  for (const part of subPath.split('/').filter((one) => one !== '' && one !== '.')) {
    const next = join(at, part);
    // One level at a time: each is looked at before anything is made below it.
    const found = await realpath(next).catch(() => undefined);
    if (found === undefined) {
      await mkdir(next).catch((error: unknown) => {
        // Such as a link that leads nowhere, or a file where there should be a folder.
        throw new VolumeError(`failed to create subPath "${subPath}": ${errorMessage(error)}`);
      });
      await chmod(next, (await stat(root)).mode & 0o7777); // whoever may write to the volume may write there, whatever the umask says
    }
    at = found ?? next;
    if (at !== root && !at.startsWith(`${root}/`)) throw new VolumeError(`subPath "${subPath}" leads outside of its volume`);
  }
  return at;
}
