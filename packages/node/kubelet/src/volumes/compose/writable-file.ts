/** The copy of a released file in a claim's directory. Containers can change that directory, so no link in it is followed. */

import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type FileHandle, link, lstat, open, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { digestOfStream } from '@flotilla/images';
import { PinnedPath } from '@flotilla/runtimes';

export interface WritableFile {
  readonly directory: string;
  readonly name: string;
  /** The path of the file as it was released. */
  readonly released: string;
}

/** Creates the copy, unless the directory has one. */
export async function createCopy({ directory, name, released }: WritableFile): Promise<void> {
  await (await PinnedPath.open(directory)).use(async (parent) => {
    if (await lstat(parent.at(name)).catch(ignoreCodes('ENOENT'))) return;

    const draft = parent.at(`.draft-${randomUUID()}`);
    try {
      await using file = await open(draft, 'wx', 0o600);
      await fill(file, released);
      await link(draft, parent.at(name)).catch(ignoreCodes('EEXIST'));
    } finally {
      await rm(draft, { force: true });
    }
  });
}

async function fill(file: FileHandle, released: string): Promise<void> {
  const { uid, gid, mode, mtime } = await stat(released);
  await file.writeFile(createReadStream(released));
  // The released file has an owner that this kubelet could give it. A change of the owner clears setuid, so the mode follows.
  await file.chown(uid, gid);
  await file.chmod(mode & 0o7777);
  await file.utimes(mtime, mtime);
  await file.sync();
}

/** Whether the copy has other bytes than the released file. Many programs write the same ones again at each start. */
export async function isWritten({ directory, name, released }: WritableFile): Promise<boolean> {
  const opened = await PinnedPath.open(directory)
    .then((parent) => parent.use(() => parent.openFile(name)))
    .catch(ignoreCodes('ENOENT'));
  if (opened === undefined) return false;

  await using file = opened;
  const [now, then] = await Promise.all([file.stat(), stat(released)]);
  if (now.size !== then.size) return true;
  if (now.mtimeMs === then.mtimeMs) return false;
  const streams = [file.createReadStream({ autoClose: false }), createReadStream(released)];
  const [own, original] = await Promise.all(streams.map((stream) => digestOfStream(stream)));
  return own !== original;
}

/** Whether the copy has another owner or mode than the released file. */
export async function hasOtherAccess({ directory, name, released }: WritableFile): Promise<boolean> {
  const [now, then] = await Promise.all([lstat(join(directory, name)).catch(ignoreCodes('ENOENT')), stat(released)]);
  return now !== undefined && (now.uid !== then.uid || now.gid !== then.gid || now.mode !== then.mode);
}
