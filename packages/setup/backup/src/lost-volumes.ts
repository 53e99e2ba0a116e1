import { join } from 'node:path';
import { type Persisted, type PersistentVolume, resourceTypes } from '@flotilla/api';
import { ConfigError, defined, errorMessage } from '@flotilla/base';
import type { ControlPlane } from './access/control-plane.js';
import type { BackupOutline } from './archive/format.js';
import { readArchive, readOutline } from './archive/read-archive.js';
import { clusterIdOf } from './create/create-backup.js';
import { Repository } from './locations/repository.js';
import { volumeAccess } from './move-volumes.js';
import { type Reporter, reportBytes } from './reporter.js';
import { errorsOfVolume, placedVolume, withChanges } from './restore/placement.js';
import { uploadVolume } from './restore/upload-volume.js';
import { ExtractedVolumes } from './room/extracted-volumes.js';
import { withTransit } from './room/transit.js';
import { SharedSchedules } from './schedule-state/shared-schedules.js';
import { NoRoomError } from './write-guard.js';

type Volume = Persisted<PersistentVolume>;

/** Where to look for backups. By default, that is the repositories of the cluster's schedules. */
export interface BackupSources {
  readonly repository?: Repository | undefined;
  readonly file?: { readonly name: string; read(): AsyncIterable<Buffer> } | undefined;
}

interface Candidate {
  readonly id: string;
  readonly timeMs: number;
  outline(): Promise<BackupOutline>;
  read(): AsyncIterable<Buffer>;
}

/** The last backup that has a volume. */
interface VolumeBackup {
  readonly id: string;
  readonly createdAt: string;
  /** Which of the volume's files it lacks. */
  readonly errors: readonly string[];
  /** The size of the volume's archive, if the backup records it. */
  readonly bytes: number | undefined;
}

/** What `flotilla replace` needs to restore the volumes of a lost node. */
export function lostVolumeAccess(plane: ControlPlane, sources: BackupSources, reporter: Reporter) {
  const access = volumeAccess(plane, reporter);
  // The result of the search is kept, so that what is restored is what the user has confirmed.
  let candidates: readonly Candidate[] | undefined;
  const outlines = new Map<Candidate, BackupOutline>();
  return {
    ...access,
    async lastBackups(names: readonly string[]): Promise<ReadonlyMap<string, VolumeBackup>> {
      const found = new Map<string, VolumeBackup>();
      if (names.length > 0) candidates ??= await listCandidates(plane, sources, reporter);
      for (const candidate of candidates ?? []) {
        if (found.size === names.length) break;
        const outline = outlines.get(candidate) ?? (await candidate.outline());
        outlines.set(candidate, outline);
        const { createdAt, volumes } = outline.manifest;
        for (const { name, section } of volumes)
          if (names.includes(name) && !found.has(name))
            found.set(name, {
              id: candidate.id,
              createdAt,
              errors: errorsOfVolume(outline.notes, name),
              bytes: outline.index?.[section]?.bytes,
            });
      }
      return found;
    },
    restore(
      id: string,
      names: readonly string[],
      to: string,
      signal: AbortSignal,
      confirmLock: () => Promise<void>,
      reusable: readonly string[] = [],
    ) {
      const backup = defined(
        candidates?.find((candidate) => candidate.id === id),
        'a backup that was found',
      );
      return withTransit(plane, async (directory, beforeWrite) => {
        const wanted = ({ volumes }: BackupOutline['manifest']) => volumes.filter(({ name }) => names.includes(name));
        const source = reportBytes(untilAborted(backup.read(), signal), `Reading backup ${id}`, reporter);
        const select = (manifest: BackupOutline['manifest']) => wanted(manifest).map(({ section }) => section);
        const { manifest, index, notes } = await readArchive(source, { directory, beforeWrite, select });
        const extracted = new ExtractedVolumes(plane.client, directory);
        await extracted.requireRoom(to, wanted(manifest)).catch((error: unknown) => {
          throw error instanceof NoRoomError ? new NoRoomError(`${error.message}, or choose another node with --to`) : error;
        });
        const target = await plane.client.resource(resourceTypes.nodes).get(to);
        const placements = new Map<string, (volume: Volume) => Volume>();
        for (const { name, section } of wanted(manifest)) {
          const upload = {
            node: to,
            name,
            file: join(directory, section),
            sha256: defined(index[section], section).sha256,
            size: await extracted.sizeOf({ section }),
            existing: reusable.includes(name) ? 'reuse' : 'replace',
            signal,
            confirmLock,
          } as const;
          const { path, changes } = await uploadVolume(plane.client, upload, reporter);
          for (const change of changes) reporter.warn(`volume ${name}: ${change}`);
          // The cast is safe, because both functions keep the identity in the metadata.
          placements.set(
            name,
            (volume) => withChanges(placedVolume(volume, target, path), [...errorsOfVolume(notes, name), ...changes]) as Volume,
          );
        }
        return placements;
      });
    },
  };
}

/** This cluster's backups, newest first. */
export async function listCandidates(
  plane: ControlPlane,
  sources: BackupSources,
  reporter: Reporter,
): Promise<readonly Candidate[]> {
  const clusterId = await clusterIdOf(plane);
  const { file, repository } = sources;
  if (file !== undefined) {
    const outline = await readOutline(file.read());
    if (outline.manifest.clusterId !== clusterId) throw new ConfigError(`${file.name} is a backup of another cluster`);
    return [{ id: file.name, timeMs: 0, outline: async () => outline, read: file.read }];
  }
  const backupsIn = async (source: Repository) =>
    (await source.list())
      .filter(({ hostname }) => hostname === clusterId)
      .map(({ id, time }) => ({
        id: id.slice(0, 8),
        timeMs: Date.parse(time),
        outline: () => source.outline(id),
        read: () => source.read(id),
      }));
  const all: Candidate[] = repository === undefined ? [] : await backupsIn(repository);
  for (const { owner, settings } of repository === undefined ? await new SharedSchedules(plane).list() : []) {
    if (settings === undefined) continue;
    await backupsIn(new Repository(settings.repository, reporter)).then(
      (backups) => all.push(...backups),
      (error: unknown) => reporter.warn(`cannot read the backups of the schedule of ${owner}: ${errorMessage(error)}`),
    );
  }
  return all.sort((a, b) => b.timeMs - a.timeMs);
}

async function* untilAborted(source: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<Buffer> {
  for await (const chunk of source) {
    signal.throwIfAborted();
    yield chunk;
  }
}
