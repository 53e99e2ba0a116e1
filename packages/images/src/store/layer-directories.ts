import { createHash, randomBytes } from 'node:crypto';
import { chmod, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { lockFile, withLock } from './file-lock.js';
import { readJson, writeJson } from './json-files.js';
import { syncTree } from './sync-tree.js';

/** What is known of an unpacked layer beside its files. */
interface LayerRecord {
  readonly sizeBytes: number;
  readonly implicitDirectories?: readonly string[];
}

const deletedPart = '.deleted-';
const scratchPart = 'scratch-';

/**
 * The unpacked layers. Each lies in a folder named by its content, which is there as a whole or not at all: it is filled elsewhere and moved
 * into its place. Processes that want the same layer at once wait for the one that came first.
 */
export class LayerDirectories {
  /** The layers' folders lie directly in here. */
  readonly dir: string;
  readonly #records: string;
  readonly #work: string;
  readonly #locks: string;

  constructor(root: string) {
    this.dir = join(root, 'layers');
    this.#records = join(root, 'layer-records');
    this.#work = join(root, 'work');
    this.#locks = join(root, 'locks');
  }

  async open(): Promise<void> {
    for (const folder of [this.dir, this.#records, this.#work, this.#locks])
      await mkdir(folder, { recursive: true, mode: 0o755 });
  }

  /** @returns undefined when the layer is not there, or its record is not: a power cut may have taken files of both */
  async sizeBytes(name: string): Promise<number | undefined> {
    const folder = await stat(join(this.dir, name)).catch(() => undefined);
    return folder && (await readJson<LayerRecord>(this.#record(name)))?.sizeBytes;
  }

  async implicitDirectories(name: string): Promise<readonly string[]> {
    return (await readJson<LayerRecord>(this.#record(name)))?.implicitDirectories ?? [];
  }

  /**
   * Makes sure that a layer is there.
   * @param fill puts its files into an empty folder; not called when somebody has done so already
   */
  async ensure(name: string, fill: (folder: string) => Promise<LayerRecord>, signal?: AbortSignal): Promise<void> {
    const isThere = async () => (await this.sizeBytes(name)) !== undefined;
    if (await isThere()) return;
    await this.#withFolder(name, signal, async (folder) => {
      if (await isThere()) return;
      const { sizeBytes, implicitDirectories = [] } = await fill(folder);
      const place = join(this.dir, name);
      await rm(this.#record(name), { force: true });
      await rm(place, { recursive: true, force: true });
      await rename(folder, place);
      // The record says that the layer is complete, so the files must reach the disk first.
      await syncTree(place);
      await writeJson(this.#record(name), { sizeBytes, implicitDirectories } satisfies LayerRecord);
    });
  }

  /** Gives `work` an empty folder, which goes when it has ended. */
  async withScratch<T>(signal: AbortSignal | undefined, work: (folder: string) => Promise<T>): Promise<T> {
    const name = `${scratchPart}${randomBytes(8).toString('hex')}`;
    try {
      return await this.#withFolder(name, signal, work);
    } finally {
      await rm(join(this.#locks, name), { force: true });
    }
  }

  /** Takes layers out of their places, at once; their files are gone when the returned function has ended. */
  async takeAway(names: Iterable<string>): Promise<() => Promise<void>> {
    const taken: string[] = [];
    for (const name of names) {
      const folder = join(this.#work, `${name}${deletedPart}${randomBytes(4).toString('hex')}`);
      await rm(this.#record(name), { force: true });
      await rename(join(this.dir, name), folder).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT') throw error; // somebody deleted it by hand
      });
      taken.push(folder);
    }
    return async () => {
      for (const folder of taken) await rm(folder, { recursive: true, force: true });
    };
  }

  /** @param timeMs by the wall clock */
  async olderThan(timeMs: number): Promise<string[]> {
    const names = await readdir(this.dir);
    const facts = await Promise.all(names.map((name) => stat(this.#record(name)).catch(() => undefined)));
    return names.filter((_, i) => (facts[i]?.mtimeMs ?? 0) < timeMs);
  }

  /** Deletes what processes that were killed have left half done. */
  async sweep(): Promise<void> {
    for (const entry of await readdir(this.#work)) {
      const folder = join(this.#work, entry);
      if (entry.includes(deletedPart)) {
        await rm(folder, { recursive: true, force: true });
        continue;
      }
      const release = await lockFile(join(this.#locks, entry), { wait: false });
      if (release === undefined) continue; // somebody is at it
      try {
        await rm(folder, { recursive: true, force: true });
        if (entry.startsWith(scratchPart)) await rm(join(this.#locks, entry), { force: true });
      } finally {
        await release();
      }
    }
  }

  /** The folder is the lock's holder's alone: what was in it, a process has left that was killed. */
  #withFolder<T>(name: string, signal: AbortSignal | undefined, work: (folder: string) => Promise<T>): Promise<T> {
    return withLock(join(this.#locks, name), signal, async () => {
      const folder = join(this.#work, name);
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder);
      try {
        await chmod(folder, 0o755); // whatever the umask
        return await work(folder);
      } finally {
        await rm(folder, { recursive: true, force: true });
      }
    });
  }

  #record(name: string): string {
    return join(this.#records, `${name}.json`);
  }
}

/**
 * The folder's name for a layer: 72 bits of its digest, too many for anyone to make another layer with the same. It is short, because
 * overlayfs takes the names of up to 127 layers in one page of 4,096 bytes.
 * @param diffId `sha256:…` of the layer's tar file, decompressed
 */
export function layerName(diffId: string): string {
  return createHash('sha256').update(diffId).digest('base64').slice(0, 12).replaceAll('/', '_');
}
