import { randomUUID } from 'node:crypto';
import { access, constants, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Clock, ConfigError, errorMessage } from '@flotilla/base';
import { systemClock } from '@flotilla/process';
import { type BackupOutline, errorsOf, isPartial } from '../archive/format.js';
import { readOutline } from '../archive/read-archive.js';
import { clockSkewMs, readLockWaitMs, resticStallMs } from '../limits.js';
import type { Reporter } from '../reporter.js';
import type { Destination, Output } from './files.js';
import { NoRepositoryError } from './presence.js';
import { directoryOf, type RepositorySettings } from './repository-settings.js';
import { LockedError } from './restic.js';
import { type Listing, ResticCommands } from './restic-commands.js';
import {
  backupsIn,
  expiredBackups,
  isArchive,
  leftoversIn,
  type Retention,
  type Snapshot,
  type StoredBackup,
  snapshotIdsOf,
  tags,
} from './snapshots.js';

const fileNames = { archive: 'flotilla-backup.tar', result: 'flotilla-result.json' } as const;

/** A restic repository, which provides encryption, deduplication and S3. Requires restic 0.14. */
export class Repository implements Destination {
  readonly #settings: RepositorySettings;
  readonly #reporter: Reporter;
  readonly #clock: Clock;
  readonly #restic: ResticCommands;

  constructor(settings: RepositorySettings, reporter: Reporter, clock: Clock = systemClock) {
    this.#settings = settings;
    this.#reporter = reporter;
    this.#clock = clock;
    this.#restic = new ResticCommands(settings, reporter, clock);
  }

  /**
   * Checks the access to the repository, and creates it if a listing proves that it does not exist. `restic init` does not
   * check that itself: 0.14 replaces the master key of a repository whose config it fails to read.
   * @param beforeCreating rejects to prevent the creation
   */
  async ensure(signal?: AbortSignal, beforeCreating?: () => Promise<void>): Promise<void> {
    try {
      await this.#restic.query(['cat', 'config'], signal);
    } catch (error) {
      if (!(error instanceof NoRepositoryError)) throw error;
      await beforeCreating?.();
      await this.#restic.run(['init'], { stallMs: resticStallMs.opening, signal });
    }
  }

  /** Checks that this host can open the repository, and write to it if it is a directory. It changes nothing. */
  async check(): Promise<void> {
    await this.#restic.query(['cat', 'config']);
    const directory = directoryOf(this.#settings);
    if (directory !== undefined) await access(join(directory, 'data'), constants.W_OK);
  }

  /** Waits for as long as another process has the repository's exclusive lock. A failed attempt's data is deleted. */
  async save<T extends BackupOutline>(
    write: (output: Output) => Promise<T>,
    clusterId: string,
    signal?: AbortSignal,
  ): Promise<T> {
    // A backup that was killed or cut off leaves a lock or an unfinished snapshot.
    const hasLocks = (await this.#restic.lockIds(signal)).length > 0;
    if (hasLocks || this.#leftovers(await this.#restic.listing(signal), clusterId).length > 0)
      await this.cleanUp(clusterId, signal);

    const caller = { clusterId, signal };
    const common = ['backup', '--stdin', `--host=${clusterId}`, `--tag=${tags.runPrefix}${randomUUID()}`];
    const restic = await this.#restic.whenUnlocked(async () => {
      const attempt = this.#restic.start(
        [...common, '--json', `--stdin-filename=${fileNames.archive}`, `--tag=${tags.archive}`],
        {
          signal,
        },
      );
      await attempt.started();
      return attempt;
    }, caller);

    try {
      const contents = await write({ sink: (chunk) => restic.write(chunk), activity: () => restic.activity });

      // Save the result while the archive's lock still excludes `prune`. The archive is whole from here on.
      const { manifest, notes, index } = contents;
      const tag = isPartial(contents) ? tags.partial : tags.complete;
      const args = [...common, '--quiet', `--stdin-filename=${fileNames.result}`, `--tag=${tag}`];
      await this.#reporting('Finishing the upload', async () => {
        await this.#restic.whenUnlocked(
          () => this.#restic.run(args, { signal }, JSON.stringify({ manifest, notes, index })),
          caller,
        );
        await restic.finish();
      });
      return contents;
    } catch (error) {
      await restic.stop();
      await this.cleanUp(clusterId);
      throw error;
    }
  }

  /** Deletes what a cluster's failed backups have uploaded, unless the repository is in use. A failure only warns. */
  async cleanUp(clusterId: string, signal?: AbortSignal): Promise<void> {
    await this.#reporting('Deleting the data of an unfinished backup', async () => {
      const leftovers = this.#leftovers(await this.#restic.listing(signal), clusterId);
      await this.#restic.removeStaleLocks({ clusterId, signal });
      await this.#prune(leftovers, signal);
    }).catch((error: unknown) => {
      signal?.throwIfAborted();
      if (!(error instanceof LockedError))
        this.#reporter.warn(`failed to delete the data of an unfinished backup: ${errorMessage(error)}`);
    });
  }

  /**
   * Deletes a cluster's expired and unfinished backups.
   * @param keep how many backups stay, or what the repository's schedules promise
   * @param keepsWaiting is called while the repository is in use
   * @throws LockedError once `keepsWaiting` returns false
   */
  async retain(
    clusterId: string,
    keep: number | readonly Retention[],
    keepsWaiting: () => boolean | Promise<boolean>,
  ): Promise<void> {
    const attempt = async () => {
      const listing = await this.#restic.listing();
      // Backups that are dated in the future stay, and do not displace the one that was just created.
      const own = backupsIn(listing.snapshots).filter((backup) => backup.hostname === clusterId && !this.#isFuture(backup));
      const expired = await expiredBackups(
        own,
        keep,
        (backup) => this.#outlineOf(backup),
        ({ id }, error) =>
          this.#reporter.warn(`backup ${id.slice(0, 8)} is kept, because it cannot be read: ${errorMessage(error)}`),
      );
      await this.#prune([...expired.flatMap(snapshotIdsOf), ...this.#leftovers(listing, clusterId)]);
    };
    await this.#restic.whenUnlocked(attempt, { clusterId }, keepsWaiting);
  }

  /** The finished backups, oldest first. */
  async list(): Promise<readonly StoredBackup[]> {
    return backupsIn(await this.#readableSnapshots());
  }

  /**
   * Streams a backup from the repository. A shared lock keeps `prune` from deleting or repacking its data meanwhile.
   * A repository that is read-only, full or stays locked is read without one.
   * @param name `latest`, or a prefix of a snapshot ID
   * @param isForRestore rejects a `latest` that is partial, so that the user chooses between lacking data and older data
   */
  async *read(name: string, isForRestore = false): AsyncGenerator<Buffer> {
    const { id } = await this.#find(name, isForRestore);
    const endMs = this.#clock.monotonicMs() + readLockWaitMs;
    const open = async (isLocked: boolean) => {
      const chunks = this.#dump(id, fileNames.archive, isLocked);
      return { chunks, first: await chunks.next() };
    };

    const keepsWaiting = () => this.#clock.monotonicMs() < endMs;
    const { chunks, first } = await this.#restic
      .whenUnlocked(() => open(true), {}, keepsWaiting)
      .catch((error: unknown) => {
        if (!(error instanceof ConfigError)) throw error;
        this.#reporter.warn(
          `reading the backup without a lock (${error.message}); if the deletion of old backups interrupts this command, run it again`,
        );
        return open(false);
      });

    try {
      if (!first.done) yield first.value;
      yield* chunks;
    } finally {
      await chunks.return(undefined);
    }
  }

  /** Reads what a backup contains, without downloading it. */
  async outline(name: string): Promise<BackupOutline> {
    return this.#outlineOf(await this.#find(name));
  }

  #isFuture({ time }: Snapshot): boolean {
    return Date.parse(time) > this.#clock.wallMs() + clockSkewMs;
  }

  async #outlineOf({ id, resultId }: Pick<StoredBackup, 'id' | 'resultId'>): Promise<BackupOutline> {
    if (resultId === undefined) return readOutline(this.#dump(id, fileNames.archive));
    return JSON.parse(await text(this.#dump(resultId, fileNames.result)));
  }

  async #find(name: string, isForRestore = false): Promise<Pick<StoredBackup, 'id' | 'resultId'>> {
    const snapshots = await this.#readableSnapshots();
    const backups = backupsIn(snapshots);
    // An ID may also name an unlisted archive, which the reader rejects unless it is whole.
    const matching =
      name === 'latest' ? backups : snapshots.filter((candidate) => isArchive(candidate) && candidate.id.startsWith(name));
    const snapshot = matching.at(-1);

    const advice = 'choose an ID from "flotilla backup list"';
    if (snapshot === undefined) throw new ConfigError(`the repository has no backup "${name}"; ${advice}`);
    const distinct = new Set(matching.map(({ id, hostname }) => (name === 'latest' ? hostname : id)));
    if (distinct.size > 1) throw new ConfigError(`"${name}" matches several backups or clusters; ${advice}`);

    const backup = backups.find(({ id }) => id === snapshot.id);
    if (name === 'latest') {
      if (backup?.isPartial) await this.#reportPartialLatest(backup, backups, isForRestore);
      if (this.#isFuture(snapshot))
        this.#reporter.warn(`the latest backup is dated in the future, ${snapshot.time}, so another may be newer; ${advice}`);
    }
    return backup ?? snapshot;
  }

  /** @throws ConfigError for a restore; any other reader gets a warning */
  async #reportPartialLatest(latest: StoredBackup, backups: readonly StoredBackup[], isForRestore: boolean): Promise<void> {
    const complete = backups.findLast((backup) => !backup.isPartial && backup.hostname === latest.hostname);
    const other = complete ? `the last complete one is ${complete.id.slice(0, 8)} of ${complete.time}` : 'none is complete';
    const text = `the latest backup is partial; ${other}`;
    if (!isForRestore) {
      this.#reporter.warn(text);
      return;
    }

    const lacks = errorsOf(await this.#outlineOf(latest)).join('\n  ');
    throw new ConfigError(
      `${text}. Name the ID to restore. The latest is ${latest.id.slice(0, 8)} of ${latest.time}, in which:\n  ${lacks}`,
    );
  }

  async *#dump(id: string, file: string, isLocked = false): AsyncGenerator<Buffer> {
    // Without --quiet, restic 0.16 and later report a conflicting lock on standard output, which would be read as the file.
    const args = ['dump', ...(isLocked ? [] : ['--no-lock']), '--quiet', id, `/${file}`];
    const restic = this.#restic.start(args, { isLockOptional: true });
    try {
      yield* restic.output();
      await restic.finish();
    } finally {
      await restic.stop();
    }
  }

  async #readableSnapshots(): Promise<readonly Snapshot[]> {
    const { snapshots, isWhole } = await this.#restic.listing();
    if (!isWhole)
      this.#reporter.warn('restic reported errors while it listed the backups, so newer ones may exist; run "restic check"');
    return snapshots;
  }

  #leftovers({ snapshots, isWhole }: Listing, clusterId: string): readonly string[] {
    return isWhole ? leftoversIn(snapshots, clusterId, this.#clock.wallMs()) : [];
  }

  /** Deletes these snapshots, and all data that no snapshot uses. */
  async #prune(ids: readonly string[], signal?: AbortSignal): Promise<void> {
    const halfWritten = await halfWrittenPacks(this.#settings);
    await this.#restic.run(ids.length > 0 ? ['forget', '--prune', '--quiet', ...ids] : ['prune', '--quiet'], { signal });
    // Their writers have ended, or restic would not have got the exclusive lock.
    for (const path of halfWritten) await rm(path, { force: true });
  }

  async #reporting(what: string, work: () => Promise<void>): Promise<void> {
    const timer = setInterval(() => this.#reporter.progress(what), 1_000);
    await work().finally(() => clearInterval(timer));
  }
}

/** The temporary files in a repository that is a directory. An interrupted restic leaves them, and `prune` ignores them. */
async function halfWrittenPacks(settings: RepositorySettings): Promise<readonly string[]> {
  const directory = directoryOf(settings);
  if (directory === undefined) return [];
  const names = await readdir(join(directory, 'data'), { recursive: true });
  return names.filter((name) => /[0-9a-f]{64}-tmp-\d+$/.test(name)).map((name) => join(directory, 'data', name));
}
