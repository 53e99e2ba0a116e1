import { createHash } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { ConfigError, errorMessage, hasCode } from '@flotilla/base';
import type { HostEntry, HostPath } from '../translate/facts.ts';
import { nameOf } from '../translate/host-entries.ts';

/** Bounds the time and the memory of a release that mounts a whole disk by mistake. */
const mountedFilesMax = 200_000;
const chunkBytes = 2 ** 20;

/** Lists what a project mounts. Links within it are not followed, and no file is read until that is asked for. */
export function readHostPath(root: string): HostPath {
  const locate = (path: string) => Buffer.concat([Buffer.from(root), Buffer.from(path && `/${path}`, 'latin1')]);
  const hashes = new Map<string, string>();

  function* read({ path, size }: HostEntry): Iterable<Buffer> {
    const hash = createHash('sha256');
    let bytes = 0;
    for (const chunk of chunksOf(locate(path), size)) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }

    const digest = hash.digest('hex');
    if (bytes !== size || hashes.getOrInsert(path, digest) !== digest)
      throw new ConfigError(`${locate(path)} has changed during the release; stop what writes to it, and repeat the command`);
  }

  const hashOf = (file: HostEntry): string => {
    if (!hashes.has(file.path)) for (const _ of read(file));
    return hashes.get(file.path) ?? '';
  };
  return { ...list(locate), read, hashOf };
}

function list(locate: (path: string) => Buffer): Pick<HostPath, 'kind' | 'entries' | 'obstacle'> {
  const entries: HostEntry[] = [];
  let obstacle: string | undefined;
  const add = (path: string, stats: Stats) => {
    const type = typeOf(stats);
    if (type === undefined) {
      obstacle ??= path === '' ? 'is a socket, pipe or device' : `has the socket, pipe or device ${nameOf({ path })}`;
      return;
    }
    const { uid, gid, mtimeMs, ctimeMs } = stats;
    const target = type === 'link' ? readlinkSync(locate(path), 'latin1') : undefined;
    entries.push({
      path,
      type,
      mode: stats.mode & 0o7777,
      uid,
      gid,
      size: type === 'file' ? stats.size : 0,
      mtimeMs,
      ctimeMs,
      target,
    });
  };

  let kind: HostPath['kind'] = 'directory';
  try {
    const stats = statSync(locate(''));
    if (!stats.isDirectory()) kind = 'file';
    add('', stats);
    accessSync(locate(''), constants.R_OK);
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ENOTDIR')) return { kind: 'missing', entries };
    return { kind, entries, obstacle: `cannot be read (${errorMessage(error)})` };
  }

  for (const { path, type } of entries) {
    if (type !== 'directory') continue;
    try {
      const paths = readdirSync(locate(path), 'latin1').map((name) => (path === '' ? name : `${path}/${name}`));
      if (entries.length + paths.length > mountedFilesMax)
        return {
          kind,
          entries,
          obstacle: `has more than the ${mountedFilesMax.toLocaleString('en')} files that a release carries`,
        };
      for (const child of paths.sort()) add(child, lstatSync(locate(child)));
    } catch (error) {
      obstacle ??= `cannot be read (${errorMessage(error)})`;
    }
  }
  return { kind, entries, obstacle };
}

function typeOf(stats: Stats): HostEntry['type'] | undefined {
  if (stats.isFile()) return 'file';
  if (stats.isDirectory()) return 'directory';
  return stats.isSymbolicLink() ? 'link' : undefined;
}

/** At most `size` bytes. Synchronous calls are several times faster for many small files. */
function* chunksOf(path: Buffer, size: number): Iterable<Buffer> {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    for (let left = size; left > 0;) {
      const chunk = Buffer.allocUnsafe(Math.min(left, chunkBytes));
      const bytes = readSync(descriptor, chunk);
      if (bytes === 0) return;
      left -= bytes;
      yield chunk.subarray(0, bytes);
    }
  } catch (error) {
    throw new ConfigError(`cannot read a mounted file (${errorMessage(error)}); release as a user who may read it`);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
