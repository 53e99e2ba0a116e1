import { link, lstat, mkdir, rename, stat, unlink } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { PinnedPath, removeTree } from '@flotilla/runtimes';
import { type FileVersion, keyOfVersion, versionKey } from './file-listing.js';
import { copyBatchMax } from './limits.js';
import { runProgram } from './programs.js';

const firstPassedDescriptor = 3;
const cp = ['cp', '--dereference', '--reflink=auto', '--sparse=auto', '--preserve=mode,ownership,timestamps,xattr'];
const bytesOfPath = (path: string) => Buffer.from(path, 'latin1');

/** Copies of a volume's regular files in one directory, each named by the key of its version. */
export class FilePool {
  readonly directory: string;
  readonly keys: Set<string> = new Set();
  readonly #volume: string;
  readonly #incoming: string;
  /** The largest file that is being copied. */
  #largest: string | undefined;

  /** @param directory exists, and only the kubelet can access its parent */
  constructor(volume: string, directory: string) {
    this.#volume = volume;
    this.directory = directory;
    this.#incoming = `${directory}.incoming`;
  }

  /** Changes while a copy makes progress. */
  async progress(): Promise<string> {
    const partial = this.#largest === undefined ? undefined : await stat(this.#largest).catch(ignoreCodes('ENOENT'));
    return `${this.keys.size} ${partial?.size}`;
  }

  /** Copies those of the files that are still as listed. */
  async add(files: readonly FileVersion[], signal: AbortSignal): Promise<void> {
    for (const batch of batchesOf(files)) {
      const pins = new Pins(this.#volume);
      try {
        const found = await settled(batch.map((file) => pins.open(file)));
        await this.#copy(
          found.flatMap((source) => source ?? []),
          signal,
        );
      } finally {
        await pins.close();
      }
    }
  }

  /** Deletes the copies of all other versions. */
  async retain(files: readonly FileVersion[]): Promise<void> {
    const current = new Set(files.map(({ key }) => key));
    for (const key of this.keys) {
      if (current.has(key)) continue;
      this.keys.delete(key);
      await unlink(join(this.directory, key));
    }
  }

  async #copy(sources: readonly Source[], signal: AbortSignal): Promise<void> {
    if (sources.length === 0) return;
    const copyOf = (index: number) => join(this.#incoming, String(firstPassedDescriptor + index));
    const sizes = sources.map(({ file }) => file.bytes);
    this.#largest = copyOf(sizes.indexOf(Math.max(...sizes)));
    await mkdir(this.#incoming);
    const paths = sources.map((_, index) => `/proc/self/fd/${firstPassedDescriptor + index}`);
    const descriptors = sources.map(({ pinned }) => pinned.descriptor);
    await runProgram([...cp, `--target-directory=${this.#incoming}`, ...paths], signal, descriptors);
    await settled(
      sources.map(async ({ file: { key }, pinned }, index) => {
        const [source, copy] = await Promise.all([stat(pinned.path, { bigint: true }), lstat(copyOf(index), { bigint: true })]);
        // cp reports no error if it may not set an owner, or if the two file systems differ in their timestamps.
        const isExact = (['uid', 'gid', 'mode', 'size', 'mtimeNs'] as const).every((field) => source[field] === copy[field]);
        if (keyOfVersion(source) !== key || !isExact) return;
        await rename(copyOf(index), join(this.directory, key));
        this.keys.add(key);
      }),
    );
    await removeTree(this.#incoming);
  }
}

interface Source {
  readonly file: FileVersion;
  readonly pinned: PinnedPath;
}

/** Opens files without following symlinks, so that a running container cannot substitute another file for a listed one. */
class Pins {
  readonly #opened = new Map<string, Promise<PinnedPath | undefined>>();

  constructor(volume: string) {
    this.#opened.set('.', PinnedPath.open(volume));
  }

  /** @returns undefined if the file has changed or moved since it was listed */
  async open(file: FileVersion): Promise<Source | undefined> {
    const pinned = await this.#pin(file.paths[0] ?? '');
    const stats = pinned && (await stat(pinned.path, { bigint: true }));
    // Only root can read a file regardless of its mode. tar reports the others.
    const isReadable = process.getuid?.() === 0 || (stats !== undefined && (stats.mode & 0o400n) !== 0n);
    return pinned && stats?.isFile() && isReadable && keyOfVersion(stats) === file.key ? { file, pinned } : undefined;
  }

  async close(): Promise<void> {
    for (const result of await Promise.allSettled(this.#opened.values()))
      if (result.status === 'fulfilled') result.value?.close();
  }

  #pin(path: string): Promise<PinnedPath | undefined> {
    const pinning =
      this.#opened.get(path) ??
      this.#pin(posix.dirname(path)).then((parent) =>
        parent?.entry(bytesOfPath(posix.basename(path))).catch(ignoreCodes('ENOENT', 'ENOTDIR', 'ELOOP', 'EACCES')),
      );
    this.#opened.set(path, pinning);
    return pinning;
  }
}

export type Link = readonly [key: string, path: string];

export function linksOf(files: readonly FileVersion[]): readonly Link[] {
  return files.flatMap(({ key, paths }) => paths.map((path): Link => [key, path]));
}

/**
 * Gives a pool's files their names in a directory, into which tar then extracts everything else. The links may come from another
 * node, so they can create only directories and regular files below it.
 */
export async function linkFiles(pool: string, directory: string, links: readonly Link[]): Promise<void> {
  const below = (path: string) => Buffer.concat([Buffer.from(`${directory}/`), bytesOfPath(path)]);
  for (let start = 0; start < links.length; start += copyBatchMax.files) {
    const batch = links.slice(start, start + copyBatchMax.files);
    if (batch.some(([key, path]) => !versionKey.test(key) || path.split('/').some((name) => ['', '.', '..'].includes(name))))
      throw new Error('the list of unchanged files is invalid');
    for (const parent of new Set(batch.map(([, path]) => dirname(path))))
      await mkdir(below(parent), { recursive: true, mode: 0o700 });
    await settled(
      batch.map(async ([key, path]) => {
        if (!(await lstat(join(pool, key))).isFile()) throw new Error(`the copy ${key} is not a regular file`);
        await link(join(pool, key), below(path));
      }),
    );
  }
}

function* batchesOf(files: readonly FileVersion[]): Generator<readonly FileVersion[]> {
  let batch: FileVersion[] = [];
  let bytes = 0;
  for (const file of files) {
    if (batch.length === copyBatchMax.files || bytes + file.bytes > copyBatchMax.bytes) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(file);
    bytes += file.bytes;
  }
  yield batch;
}

/** Like `Promise.all`, but nothing still runs when it rejects. */
async function settled<T>(work: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(work);
  return Promise.all(work);
}
