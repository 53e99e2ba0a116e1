// Reads and writes tar archives without the tar program, whose flags and output differ between systems.
import { createWriteStream, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip, gunzipSync } from 'node:zlib';
import { errorMessage } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import tar from 'tar-stream';

/** A file or a symbolic link. Directories follow from the names. */
export interface TarballEntry {
  /** Its path below the archive's top directory. */
  readonly name: string;
  readonly content: Buffer;
  readonly isExecutable: boolean;
  /** Only for a symbolic link. */
  readonly target?: string;
}

const mtime = new Date('2000-01-01T00:00:00Z');
const formatNameOffset = 257;

function isGzip(file: Buffer): boolean {
  return file[0] === 0x1f && file[1] === 0x8b;
}

/** False for a compression that Node.js lacks, such as xz. */
export function isReadableTarball(path: string): boolean {
  const file = readFileSync(path);
  return isGzip(file) || file.toString('latin1', formatNameOffset, formatNameOffset + 5) === 'ustar';
}

/**
 * Reads what is below the top directory of a tar archive, which may be compressed with gzip. A hard link becomes a copy.
 * @throws ConfigError
 */
export async function readTarball(path: string): Promise<readonly TarballEntry[]> {
  const entries = new Map<string, TarballEntry>();
  try {
    const file = readFileSync(path);
    const parser = tar.extract();
    parser.end(isGzip(file) ? gunzipSync(file) : file);
    for await (const source of parser) {
      const { type, mode, linkname } = source.header;
      const name = belowTop(source.header.name);
      const content = await buffer(source as AsyncIterable<Buffer>); // the library's types omit what a stream yields
      if (type === 'directory' || name === '') continue;

      const entry = { name, content, isExecutable: (mode & 0o111) !== 0 };
      const original = type === 'link' ? entries.get(belowTop(linkname)) : undefined;
      if (type === 'file') entries.set(name, entry);
      else if (type === 'symlink') entries.set(name, { ...entry, target: linkname });
      else if (original !== undefined) entries.set(name, { ...original, name });
      else throw new Error(`${name} is neither a file nor a link to one`);
    }
  } catch (error) {
    throw new ConfigError(`failed to read ${path} (${errorMessage(error)}); download or create the archive again`);
  }
  return [...entries.values()];
}

function belowTop(name: string): string {
  const parts = name.split('/').filter((part) => part !== '');
  if (parts.includes('..')) throw new Error(`${name} is outside the archive`);
  return parts.slice(1).join('/');
}

/** Writes the entries into an empty directory. */
export function unpackEntries(entries: readonly TarballEntry[], directory: string): void {
  for (const { name } of entries) mkdirSync(dirname(join(directory, name)), { recursive: true });

  for (const { name, content, isExecutable, target } of entries) {
    if (target === undefined) writeFileSync(join(directory, name), content, { mode: isExecutable ? 0o755 : 0o644 });
  }

  // Links come last, so that nothing is written through one.
  for (const { name, target } of entries) {
    if (target !== undefined) symlinkSync(target, join(directory, name));
  }
}

/**
 * Writes a gzipped tar archive that belongs to root. The same entries give the same bytes, because hosts recognize an installed
 * version by its checksum.
 * @param top the name of the archive's top directory
 */
export async function writeTarball(path: string, top: string, entries: readonly TarballEntry[]): Promise<void> {
  const files = new Map(entries.map((entry) => [`${top}/${entry.name}`, entry]));
  const directories = new Set<string>();
  for (const name of files.keys())
    for (let parent = posix.dirname(name); parent !== '.'; parent = posix.dirname(parent)) directories.add(`${parent}/`);

  const pack = tar.pack();
  for (const name of [...directories, ...files.keys()].sort()) {
    const file = files.get(name);
    if (file === undefined) pack.entry({ name, mtime, type: 'directory', mode: 0o755 });
    else if (file.target !== undefined) pack.entry({ name, mtime, type: 'symlink', mode: 0o755, linkname: file.target });
    else pack.entry({ name, mtime, type: 'file', mode: file.isExecutable ? 0o755 : 0o644 }, file.content);
  }
  pack.finalize();
  await pipeline(pack as AsyncIterable<Buffer>, createGzip(), createWriteStream(path));
}
