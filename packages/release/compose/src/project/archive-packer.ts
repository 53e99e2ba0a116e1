/** Packs the files that travel with a release. What the cluster already has is used again. */

import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { createZstdCompress } from 'node:zlib';
import { type ArchivePart, composeFileNames, type FileArchive, inlineArchiveBytesMax } from '@flotilla/api';
import { mebibytesText } from '@flotilla/base';
import { digestOf, digestOfStream, tarEnd } from '@flotilla/images';
import { withProgress } from '@flotilla/process';
import type { Artifact } from '@flotilla/release-images';
import type { HostEntry } from '../translate/facts.ts';
import { bytesOf, idOf, type Selection } from '../translate/host-entries.ts';
import type { Sent, StoredFiles } from '../translate/sent-files.ts';
import { tarOf } from './tar-of.ts';

/** All share one repository, of which the catalog keeps only a few unused entries. */
const repository = 'flotilla.local/mounted-files';
/** An edit of one file uploads its part. The catalog lists each part of each kept release, so a larger archive has larger parts. */
const partBytesMin = 4 * 2 ** 20;
const meanPartsMax = 32;
/** At most what an entry adds to an archive besides its content, unless its name is very long. */
const entryBytes = 4_096;

/** How much is read in one turn of the event loop. */
const turnBytes = 4 * 2 ** 20;

export interface PackerOptions {
  /** What the namespace has. */
  readonly stored: readonly StoredFiles[];
  /** Creates the temporary directory for new parts. */
  createDirectory(): string;
  /** @returns those of the blobs that a node has, or all if the user may not ask */
  findBlobs(digests: readonly string[]): Promise<ReadonlySet<string>>;
  readonly signal: AbortSignal;
}

export class ArchivePacker {
  /** What the nodes need for the large archives, by name. */
  readonly artifacts = new Map<string, Artifact & { readonly subject: string }>();
  readonly #options: PackerOptions;
  /** By ID. */
  readonly #inline = new Map<string, string>();
  readonly #parts = new Map<string, ArchivePart>();
  /** The files of the new parts, by digest. */
  readonly #packed = new Map<string, string>();
  #directory: string | undefined;

  constructor(options: PackerOptions) {
    this.#options = options;
    for (const { description, inline } of options.stored)
      if (inline !== undefined) this.#inline.getOrInsert(description.id, inline);
  }

  /** @param roomBytes how much its service's Secret can still hold */
  async pack(sent: Sent, roomBytes: number): Promise<StoredFiles> {
    if (sent.kept !== undefined) return sent.kept;
    await hashFiles([sent], this.#options.signal);
    const id = idOf(sent);
    const common = { id, ...(sent.writable && { writable: sent.writable }) };

    const wasLarge = this.#options.stored.some(({ description }) => description.id === id && description.parts !== undefined);
    if (!this.#inline.has(id) && !wasLarge && weightOf(sent.entries) < inlineArchiveBytesMax / 2)
      this.#inline.set(id, (await pipeline(withEnd(sent), createZstdCompress(), buffer)).toString('base64'));
    const inline = this.#inline.get(id);
    if (inline !== undefined && Buffer.byteLength(inline, 'base64') <= roomBytes) return { description: common, inline };

    return { description: { ...common, ...(await this.#packLarge(sent)) }, inline: undefined };
  }

  async #packLarge({ subject, source, entries }: Sent): Promise<Pick<FileArchive, 'image' | 'parts'>> {
    const runs = splitEntries(entries).map((run, index, all) => {
      const [selection, isLast] = [{ source, entries: run }, index === all.length - 1];
      return { selection, isLast, id: idOf(selection) + (isLast ? '.' : '') };
    });
    const earlier = this.#options.stored
      .flatMap(({ description }) => description.parts ?? [])
      .filter(({ id }) => runs.some((run) => run.id === id));
    const found = earlier.length === 0 ? new Set() : await this.#options.findBlobs(earlier.map(({ digest }) => digest));
    for (const part of earlier.filter(({ digest }) => found.has(digest))) this.#parts.getOrInsert(part.id, part);

    const missing = runs.filter(({ id }) => !this.#parts.has(id));
    const total = mebibytesText(bytesOf(missing.flatMap(({ selection }) => selection.entries)));
    let done = 0;
    const onRead = (bytes: number) => {
      done += bytes;
    };
    const packAll = async () => {
      for (const { id, selection, isLast } of missing)
        this.#parts.set(
          id,
          await this.#packPart(id, isLast ? withEnd(selection, onRead) : tarOf(selection, composeFileNames.archiveRoot, onRead)),
        );
    };
    await withProgress(() => `Packing ${subject}: ${mebibytesText(done)} of ${total}`, packAll());

    const parts = runs.flatMap(({ id }) => this.#parts.get(id) ?? []);
    return { image: this.#addArtifact(subject, parts), parts };
  }

  async #packPart(id: string, tar: AsyncIterable<Buffer>): Promise<ArchivePart> {
    const { createDirectory, signal } = this.#options;
    this.#directory ??= createDirectory();
    const path = join(this.#directory, String(this.#packed.size));
    const key = randomBytes(32);
    const cipher = createCipheriv(composeFileNames.cipher, key, Buffer.alloc(16));
    await pipeline(tar, createZstdCompress({ chunkSize: 2 ** 20 }), cipher, createWriteStream(path), { signal });

    const digest = await digestOfStream(readPart(path));
    this.#packed.set(digest, path);
    return { id, key: key.toString('base64'), digest, size: (await stat(path)).size };
  }

  /** @returns its name */
  #addArtifact(subject: string, parts: readonly ArchivePart[]): string {
    const layers = parts.map(({ digest, size }) => ({ mediaType: 'application/vnd.flotilla.files.v1.encrypted', digest, size }));
    const manifest = Buffer.from(JSON.stringify({ schemaVersion: 2, layers }));
    const digest = digestOf(manifest);
    const name = `${repository}@${digest}`;
    const blobs = Object.fromEntries([[digest, manifest.length], ...layers.map((layer) => [layer.digest, layer.size])]);

    const contents = new Map<string, () => AsyncIterable<Buffer> | Iterable<Buffer>>([[digest, () => [manifest]]]);
    for (const layer of layers) {
      const path = this.#packed.get(layer.digest);
      if (path !== undefined) contents.set(layer.digest, () => readPart(path));
    }
    this.artifacts.getOrInsert(name, { subject, entry: { name, digest, blobs }, contents });
    return name;
  }
}

/** Reads the files once, and lets other work go on meanwhile, such as a build or the renewal of the release's lock. */
export async function hashFiles(all: readonly Sent[], signal: AbortSignal): Promise<void> {
  const hash = async ({ source, entries }: Sent) => {
    let pending = turnBytes;
    for (const entry of entries.filter(({ size }) => size > 0)) {
      if (pending >= turnBytes) await setImmediate(undefined, { signal });
      pending = (pending % turnBytes) + entry.size + entryBytes;
      source.hashOf(entry);
    }
  };
  for (const sent of all.filter(({ kept }) => kept === undefined))
    await withProgress(() => `Reading ${sent.subject}`, hash(sent));
}

const readPart = (path: string): AsyncIterable<Buffer> => createReadStream(path, { highWaterMark: 2 ** 20 });
const weightOf = (entries: readonly HostEntry[]): number => bytesOf(entries) + entries.length * entryBytes;

async function* withEnd(selection: Selection, onRead?: (bytes: number) => void): AsyncGenerator<Buffer> {
  yield* tarOf(selection, composeFileNames.archiveRoot, onRead);
  yield tarEnd;
}

/** While the total stays between two powers of two, whether a part ends after an entry depends on that entry alone. So an edit leaves the other parts alone. */
function splitEntries(entries: readonly HostEntry[]): readonly (readonly HostEntry[])[] {
  const partBytes = Math.max(partBytesMin, 2 ** Math.ceil(Math.log2(weightOf(entries) / meanPartsMax)));
  const runs: HostEntry[][] = [[]];
  for (const entry of entries) {
    runs.at(-1)?.push(entry);
    const chance = createHash('sha256').update(entry.path).digest().readUInt32BE() / 2 ** 32;
    if (chance < weightOf([entry]) / partBytes) runs.push([]);
  }
  return runs.filter((run) => run.length > 0);
}
