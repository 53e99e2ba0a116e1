import { createDecipheriv, createHash } from 'node:crypto';
import { lstat, mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { composeFileNames, type FileArchive, inlineArchiveBytesMax } from '@flotilla/api';
import { ignoreCodes, mebibytesText } from '@flotilla/base';
import { decompress, type RequireRoom, unpackFiles } from '@flotilla/images';
import { removeTree } from '@flotilla/runtimes';
import { pathExists } from '@flotilla/system';
import { KeyedLock } from '../../keyed-lock.ts';

/** An archive, as a Secret has it. */
export interface StoredArchive {
  readonly namespace: string;
  readonly description: FileArchive;
  readonly inline: Buffer | undefined;
}

/** The blobs of the image catalog. */
export interface PartSource {
  /** Gets those of an entry from other nodes, unless this one has them. */
  fetch(image: string): Promise<void>;
  read(digest: string): AsyncIterable<Buffer>;
  readonly requireRoom: RequireRoom;
}

/** The archives that this node's pods mount. Each is unpacked once, and never changed. */
export class UnpackedArchives {
  readonly #directory: string;
  readonly #parts: PartSource | undefined;
  readonly #lock = new KeyedLock();
  /** Those that no pod had at the last sweep, nor has asked for since. */
  #idle = new Set<string>();

  constructor(directory: string, parts: PartSource | undefined) {
    this.#directory = directory;
    this.#parts = parts;
  }

  /** The directory that has the archive's root as its only entry. */
  pathOf(name: string): string {
    return join(this.#directory, name);
  }

  /**
   * @returns its name, which only someone who has its content or its keys can arrive at
   * @throws Error if it is damaged, or cannot be obtained
   */
  async unpack(archive: StoredArchive, signal?: AbortSignal): Promise<string> {
    const { namespace, description, inline = '' } = archive;
    const name = createHash('sha256')
      .update(JSON.stringify([namespace, description.parts]))
      .update(inline)
      .digest('hex');

    await this.#lock.run(name, async () => {
      this.#idle.delete(name);
      if (pathExists(this.pathOf(name))) return;

      const draft = this.pathOf(`${name}.draft`);
      await removeTree(draft);
      // The parent's mode keeps the machine's other users out.
      await mkdir(draft, { recursive: true, mode: 0o700 });
      try {
        await unpackFiles(this.#read(archive), draft, signal, this.#parts?.requireRoom);
        const root = await lstat(join(draft, composeFileNames.archiveRoot));
        if (!root.isFile() && !root.isDirectory()) throw new Error('the archive holds neither a file nor a directory');
        await rename(draft, this.pathOf(name));
      } finally {
        await removeTree(draft);
      }
    });
    return name;
  }

  /** Deletes the archives that no pod has had for two sweeps. A service that stops before it starts again still finds its own. */
  async sweep(used: ReadonlySet<string>): Promise<void> {
    const names = (await readdir(this.#directory).catch(ignoreCodes('ENOENT'))) ?? [];
    const unused = new Set(names.map((name) => name.replace(/\.draft$/, ''))).difference(used);
    const expired = unused.intersection(this.#idle);
    this.#idle = unused;

    for (const name of expired)
      await this.#lock.run(name, async () => {
        if (!this.#idle.delete(name)) return;
        const draft = this.pathOf(`${name}.draft`);
        await removeTree(draft);
        // A half-deleted directory must not count as complete.
        await rename(this.pathOf(name), draft).catch(ignoreCodes('ENOENT'));
        await removeTree(draft);
      });
  }

  async *#read({ description: { image = '', parts }, inline }: StoredArchive): AsyncIterable<Buffer> {
    // A rollback that keeps a Secret's values adds the keys that it has lost, so a large archive may have an old small one beside it.
    if (parts === undefined && inline !== undefined) return yield* bounded(decompress(Readable.from([inline])));
    if (parts === undefined) throw new Error('the Secret lacks the archive');
    if (this.#parts === undefined) throw new Error("this node's runtime keeps no loaded images");

    await this.#parts.fetch(image);
    for (const { key, digest } of parts) yield* decompress(decrypted(this.#parts.read(digest), key));
  }
}

async function* decrypted(chunks: AsyncIterable<Buffer>, key: string): AsyncIterable<Buffer> {
  const decipher = createDecipheriv(composeFileNames.cipher, Buffer.from(key, 'base64'), Buffer.alloc(16));
  for await (const chunk of chunks) yield decipher.update(chunk);
}

async function* bounded(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > inlineArchiveBytesMax)
      throw new Error(`the archive unpacks to more than ${mebibytesText(inlineArchiveBytesMax)}`);
    yield chunk;
  }
}
