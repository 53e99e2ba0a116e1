import { type FSWatcher, watch } from 'node:fs';
import { mkdir, readdir, rm, rmdir } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { composeFileNames, composeFilesOf, equalJson, type FileArchive, hasFileArchive, type Pod } from '@flotilla/api';
import { type Clock, errorMessage, ignoreCodes, type Logger, sleepUnlessAborted } from '@flotilla/base';
import { controllerOf } from '@flotilla/controller-kit';
import { pathExists, refuseMissingVolumesDisk } from '@flotilla/system';
import { KeyedLock } from '../../keyed-lock.ts';
import { mountedFileLimits } from '../../limits.ts';
import type { ConfigSource } from '../../pod-model/environment.ts';
import { podUid } from '../../pod-model/pod-state.ts';
import type { SourcedVolume } from '../claims.ts';
import { VolumeError } from '../payload.ts';
import type { FileClaims } from './file-claims.ts';
import { type MountRecord, readRecords, removeRecord, writeRecord } from './mount-records.ts';
import { type PartSource, type StoredArchive, UnpackedArchives } from './unpacked-archives.ts';
import { createCopy, hasOtherAccess, isWritten, type WritableFile } from './writable-file.ts';

const { archiveRoot, inlineSuffix, secretVolume } = composeFileNames;
/** It becomes a file name. */
const versionPattern = /^[0-9a-z]{1,64}$/;

export interface MountedFilesOptions {
  readonly rootDir: string;
  readonly config: Pick<ConfigSource, 'secret'>;
  readonly parts: PartSource | undefined;
  readonly claims: FileClaims;
  readonly clock: Clock;
  readonly log: Logger;
  /** Aborts when the kubelet stops. */
  readonly signal: AbortSignal;
}

/** What a container mounts in place of a volume. */
export interface MountedFile {
  readonly path: string;
  readonly subPath: string;
  readonly isReadOnly: boolean;
}

/** Gives the pods of Compose services the files and directories that their project mounts, and reports what they write. */
export class MountedFiles {
  readonly #options: MountedFilesOptions;
  readonly #archives: UnpackedArchives;
  /** By the directory of a claim. */
  readonly #lock = new KeyedLock();
  /** By the pod's UID, and then by volume. */
  readonly #mounted = new Map<string, Map<string, MountedFile>>();
  readonly #watchers = new Map<string, Map<string, FSWatcher>>();

  constructor(options: MountedFilesOptions) {
    this.#options = options;
    this.#archives = new UnpackedArchives(join(options.rootDir, 'compose-files'), options.parts);
  }

  /**
   * Does nothing for a volume without an archive.
   * @param path the directory of the volume, if it is a claim
   * @throws VolumeError
   */
  async prepare(pod: Pod, source: SourcedVolume, path: string, signal?: AbortSignal): Promise<void> {
    if (!hasFileArchive(pod, source.name)) return;
    const mounted = await this.#mount(pod, source, path, signal).catch((error: unknown) => {
      throw new VolumeError(`cannot provide the mounted files: ${errorMessage(error)}`, { cause: error });
    });
    this.#mounted.getOrInsert(podUid(pod), new Map()).set(source.name, mounted);
  }

  /** What `prepare` has made of a volume. */
  find(pod: Pod, volume: string): MountedFile | undefined {
    return this.#mounted.get(podUid(pod))?.get(volume);
  }

  /** Ends a pod that cannot start on this node, because its file was written on another after it was scheduled. */
  reject(pod: Pod, { name, pvcRef }: SourcedVolume): void {
    if (pvcRef !== undefined && hasFileArchive(pod, name)) this.#options.claims.evict(pod, pvcRef.name);
  }

  /** Finds the writes that no watcher has seen, as through a memory mapping, and those on other nodes. */
  async refresh(pod: Pod): Promise<void> {
    if (composeFilesOf(pod).archives === undefined) return;
    for (const record of await readRecords(this.#podDir(podUid(pod)))) {
      this.#watch(pod, record);
      // The pod's next sync must not wait for the API.
      void this.#check(pod, record);
    }
  }

  /** Reports the last writes of a pod whose containers have stopped, and deletes the copies that nobody has written. Idempotent. */
  async release(pod: Pod): Promise<void> {
    const uid = podUid(pod);
    for (const watcher of this.#watchers.get(uid)?.values() ?? []) watcher.close();
    this.#watchers.delete(uid);
    this.#mounted.delete(uid);

    for (const record of await readRecords(this.#podDir(uid))) {
      await this.#releaseCopy(pod, record).catch((error: unknown) =>
        this.#warn(record, 'failed to release a mounted file', error),
      );
      await removeRecord(this.#podDir(uid), record.volume);
    }
    this.#options.claims.forget(uid);
  }

  /** Deletes unused archives, until the kubelet stops. */
  async run(): Promise<void> {
    const { clock, log, signal } = this.#options;
    while (!signal.aborted) {
      await this.sweep().catch((err: unknown) => log.warn({ err }, 'failed to delete unused archives of mounted files'));
      await sleepUnlessAborted(clock, mountedFileLimits.sweepMs, signal);
    }
  }

  async sweep(): Promise<void> {
    await this.#archives.sweep(new Set((await this.#allRecords()).map(({ archive }) => archive)));
  }

  async #mount(pod: Pod, source: SourcedVolume, path: string, signal: AbortSignal | undefined): Promise<MountedFile> {
    const podDir = this.#podDir(podUid(pod));
    const known = (await readRecords(podDir)).find(({ volume }) => volume === source.name);
    const isKept = known !== undefined && pathExists(this.#archives.pathOf(known.archive));
    const { archive, version } = isKept
      ? { archive: known.archive, version: known.copy?.version }
      : await this.#unpack(pod, source.name, signal);

    if (source.pvcRef === undefined) {
      if (!isKept) writeRecord(podDir, { volume: source.name, archive });
      return { path: this.#archives.pathOf(archive), subPath: archiveRoot, isReadOnly: true };
    }

    if (version === undefined || !versionPattern.test(version)) throw new Error('the Secret has no version of the writable file');
    const { rootDir } = this.#options;
    // A share could hang the kubelet, which reads the file itself.
    if (dirname(source.futureDirectory ?? source.local?.path ?? '') !== join(rootDir, 'volumes'))
      throw new Error(`the claim ${source.pvcRef.name} of a writable file must be of the class standard`);
    // The claim may have been bound on another node since the pod first started.
    const isFloating = source.futureDirectory !== undefined || known?.copy?.isFloating === true;
    const copy = { claim: source.pvcRef, version, directory: relative(rootDir, path), isFloating };
    const record = { volume: source.name, archive, copy };
    await this.#lock.run(copy.directory, async () => {
      if (isFloating) {
        refuseMissingVolumesDisk(rootDir);
        await mkdir(path, { recursive: true, mode: 0o700 });
      }
      if (!equalJson(record, known)) writeRecord(podDir, record);
      await createCopy(this.#fileOf(archive, copy));
    });
    this.#watch(pod, record);
    return { path, subPath: version, isReadOnly: false };
  }

  async #unpack(pod: Pod, volume: string, signal: AbortSignal | undefined) {
    const stored = await this.#readArchive(pod, volume);
    return { archive: await this.#archives.unpack(stored, signal), version: stored.description.writable?.version };
  }

  async #readArchive({ metadata: { namespace = '' }, spec }: Pod, volume: string): Promise<StoredArchive> {
    const name = spec.volumes?.find((one) => one.name === secretVolume)?.secret?.secretName;
    if (name === undefined) throw new Error(`the pod has no Secret as its volume "${secretVolume}"`);
    const data = await this.#options.config.secret(namespace, name);
    const [text, inline] = [volume, volume + inlineSuffix].map((key) => data?.[key]);
    if (text === undefined) throw new Error(`the Secret ${name} is missing, or has no key ${volume}; release the project again`);

    const description: FileArchive = JSON.parse(Buffer.from(text, 'base64').toString());
    return { namespace, description, inline: inline === undefined ? undefined : Buffer.from(inline, 'base64') };
  }

  #fileOf(archive: string, { directory, version }: NonNullable<MountRecord['copy']>): WritableFile {
    const released = join(this.#archives.pathOf(archive), archiveRoot);
    return { directory: resolve(this.#options.rootDir, directory), name: version, released };
  }

  /** The first write must give the claim its node at once, before the pod can be replaced on another. */
  #watch(pod: Pod, record: MountRecord): void {
    const { clock, claims, signal } = this.#options;
    const { volume, archive, copy } = record;
    if (copy === undefined || claims.isReported(podUid(pod), copy)) return;
    const watchers = this.#watchers.getOrInsert(podUid(pod), new Map());
    if (watchers.has(volume)) return;

    const { directory, name } = this.#fileOf(archive, copy);
    const stop = (watcher: FSWatcher) => {
      watcher.close();
      watchers.delete(volume);
    };
    try {
      const watcher = watch(join(directory, name), { signal, persistent: false }, () => {
        stop(watcher);
        // A program that writes the same bytes again empties the file first.
        void sleepUnlessAborted(clock, mountedFileLimits.settleMs, signal).then(() => {
          if (signal.aborted || this.#watchers.get(podUid(pod)) !== watchers) return undefined;
          this.#watch(pod, record);
          return this.#check(pod, record);
        });
      });
      watchers.set(
        volume,
        watcher.on('error', () => stop(watcher)),
      );
    } catch (error) {
      this.#warn(record, 'cannot watch a mounted file, so its first write is found only at the next sync', error);
    }
  }

  async #check(pod: Pod, record: MountRecord): Promise<void> {
    const { claims } = this.#options;
    const { archive, copy } = record;
    if (copy === undefined || claims.isReported(podUid(pod), copy)) return;
    try {
      const hasChanged = await isWritten(this.#fileOf(archive, copy));
      if (!hasChanged && !copy.isFloating) return;
      if ((await claims.reconcile(podUid(pod), copy, hasChanged)) === 'elsewhere') claims.evict(pod, copy.claim.name);
    } catch (error) {
      this.#warn(record, 'failed to report whether a mounted file was written', error);
    }
  }

  async #releaseCopy(pod: Pod, { volume, archive, copy }: MountRecord): Promise<void> {
    const { claims } = this.#options;
    const uid = podUid(pod);
    if (copy === undefined || claims.isReported(uid, copy)) return;

    const file = this.#fileOf(archive, copy);
    // A service's entrypoint repeats its chown at each start, but a Job may have prepared the file for others.
    const isPrepared = controllerOf(pod)?.kind === 'Job' && (await hasOtherAccess(file));
    if (isPrepared || (await isWritten(file))) await claims.reconcile(uid, copy, /* isWritten */ true);
    else if (copy.isFloating) {
      await this.#lock.run(copy.directory, async () => {
        await removeRecord(this.#podDir(uid), volume);
        const others = (await this.#allRecords()).filter((other) => other.copy?.directory === copy.directory);
        const isShared = others.some((other) => other.copy?.version === copy.version);
        if (isShared) return;
        // Another pod may have written to it and ended meanwhile.
        const place = await claims.reconcile(uid, copy, /* isWritten */ false);
        if (place === 'written' || (await isWritten(file))) return;
        await rm(join(file.directory, file.name), { force: true });
        if (place !== 'here') await rmdir(file.directory).catch(ignoreCodes('ENOENT', 'ENOTEMPTY'));
      });
    }
  }

  async #allRecords(): Promise<readonly MountRecord[]> {
    const uids = (await readdir(join(this.#options.rootDir, 'pods')).catch(ignoreCodes('ENOENT'))) ?? [];
    return (await Promise.all(uids.map((uid) => readRecords(this.#podDir(uid))))).flat();
  }

  #podDir(uid: string): string {
    return join(this.#options.rootDir, 'pods', uid);
  }

  #warn({ copy }: MountRecord, message: string, error: unknown): void {
    this.#options.log.warn({ claim: copy?.claim, error: errorMessage(error) }, message);
  }
}
