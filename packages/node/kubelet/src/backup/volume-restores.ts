import { execFile } from 'node:child_process';
import { createHash, type Hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { RestoredVolume } from '@flotilla/api';
import { type Cancel, type Clock, ignoreCodes, type Logger, sleep } from '@flotilla/base';
import { removeTree } from '@flotilla/runtimes';
import { linkFiles } from './file-pool.js';
import { commitWaitMs, transferStallMs } from './limits.js';
import { LinkListReader } from './link-list.js';
import { type Tar, unpackVolume } from './tar.js';

interface Upload {
  readonly tar: Tar;
  readonly expectedSha256: string;
  readonly hash: Hash;
  readonly base: { readonly directory: string; readonly list: LinkListReader } | undefined;
  cancelExpiry: Cancel;
  committed?: Promise<RestoredVolume>;
}

interface Deps {
  readonly rootDir: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * Creates volumes from archives. An archive arrives in many requests, because the API server limits
 * the duration of each. It is extracted into a private directory, which becomes the volume once its
 * checksum matches. An existing volume is never changed.
 */
export class VolumeRestores {
  readonly #deps: Deps;
  readonly #uploads = new Map<string, Upload>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /**
   * Starts an upload, and discards an unfinished one.
   * @param base for an incremental copy: the pool with its unchanged files, which is deleted when the volume is complete
   * @returns the volume if it was already restored from this archive
   */
  async begin(name: string, sha256: string, base?: string): Promise<RestoredVolume | undefined> {
    const { volume, staging, receipt } = this.#pathsOf(name);
    await this.#discard(name);
    if (existsSync(volume)) {
      const [restoredSha256, ...changes] = (await readFile(receipt, 'utf8').catch(ignoreCodes('ENOENT')))?.split('\n') ?? [];
      if (restoredSha256 === sha256) return { path: volume, changes };
      throw new Error(`${volume} already exists; move it away to restore the volume`);
    }
    await mkdir(dirname(staging), { recursive: true, mode: 0o700 });
    await mkdir(staging); // Not recursive, so that a concurrent upload fails instead of extracting into the same directory.
    const tar = unpackVolume(staging);
    this.#uploads.set(name, {
      tar,
      expectedSha256: sha256,
      hash: createHash('sha256'),
      base: base === undefined ? undefined : { directory: base, list: new LinkListReader() },
      cancelExpiry: () => {},
    });
    this.#touch(name);
    return undefined;
  }

  async append(name: string, body: AsyncIterable<Buffer>): Promise<void> {
    const { tar, hash, base } = this.#touch(name);
    for await (const chunk of body) {
      hash.update(chunk);
      const { links, rest } = base?.list.read(chunk) ?? { links: [], rest: chunk };
      if (base !== undefined) await linkFiles(base.directory, this.#pathsOf(name).staging, links);
      await new Promise((resolve) => tar.stdin.write(rest, resolve));
    }
    if (tar.stdin.destroyed) throw (await tar.ended).failure ?? new Error('the upload has already ended');
  }

  /**
   * Finishes an upload and turns it into the volume.
   * @returns undefined if this takes longer than `commitWaitMs`, and the caller must retry
   */
  async commit(name: string): Promise<RestoredVolume | undefined> {
    const upload = this.#touch(name);
    upload.committed ??= this.#publish(name, upload);
    const answered = new AbortController();
    const timeout = sleep(this.#deps.clock, commitWaitMs, answered.signal).then(() => undefined);
    return Promise.race([upload.committed, timeout]).finally(() => answered.abort());
  }

  directoryOf(name: string): string {
    return this.#pathsOf(name).volume;
  }

  async close(): Promise<void> {
    for (const name of [...this.#uploads.keys()]) await this.#discard(name);
  }

  async #publish(name: string, { tar, hash, expectedSha256, base }: Upload): Promise<RestoredVolume> {
    const { volume, staging, receipt } = this.#pathsOf(name);
    tar.stdin.end();
    const { failure, messages: changes } = await tar.ended;
    if (hash.digest('hex') !== expectedSha256) throw new Error('the uploaded archive has the wrong checksum');
    if (failure !== undefined) throw failure;
    if (base !== undefined) await removeTree(base.directory);
    await writeFile(receipt, [expectedSha256, ...changes].join('\n'));
    await mkdir(dirname(volume), { recursive: true });
    await promisify(execFile)('sync', ['--file-system', receipt]);
    await rename(staging, volume);
    await promisify(execFile)('sync', [dirname(volume)]);
    return { path: volume, changes };
  }

  /** Returns an upload, and postpones its expiry. */
  #touch(name: string): Upload {
    const { clock, log } = this.#deps;
    const upload = this.#uploads.get(name);
    if (upload === undefined) throw new Error('the upload has expired, or the kubelet has restarted');
    upload.cancelExpiry();
    upload.cancelExpiry = clock.after(transferStallMs, () => {
      this.#discard(name).catch((err: unknown) => log.warn({ err, volume: name }, 'failed to delete an unfinished restore'));
    });
    return upload;
  }

  async #discard(name: string): Promise<void> {
    const upload = this.#uploads.get(name);
    upload?.cancelExpiry();
    upload?.tar.kill();
    await Promise.allSettled([upload?.tar.ended, upload?.committed]);
    this.#uploads.delete(name);
    await removeTree(this.#pathsOf(name).staging);
  }

  #pathsOf(name: string) {
    const { rootDir } = this.#deps;
    const own = join(rootDir, 'volume-restores', name);
    return { volume: join(rootDir, 'volumes', name), staging: join(own, 'data'), receipt: join(own, 'sha256') };
  }
}
