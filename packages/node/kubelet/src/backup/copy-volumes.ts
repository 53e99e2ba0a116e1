import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { type BackupVolume, type Pod, type VolumeNote, volumeFrameHeaderBytes, volumeFrames } from '@flotilla/api';
import { errorMessage, type Logger } from '@flotilla/base';
import { keyOf } from '@flotilla/client';
import type { ClaimedVolumes } from '../volumes/claims.js';
import { type BackupHold, type BackupHolds, writesTo } from './backup-holds.js';
import { harmlessStallMs, heartbeatMs, transferStallMs } from './limits.js';
import { type QuiesceDeps, whileQuiesced } from './quiesce.js';
import { packVolume } from './tar.js';

export interface VolumeBackupDeps extends QuiesceDeps {
  readonly rootDir: string;
  readonly holds: BackupHolds;
  readonly claims: Pick<ClaimedVolumes, 'locals'>;
  readonly log: Logger;
  /** @returns undefined until the kubelet has listed its pods */
  pods(): readonly Pod[] | undefined;
}

/**
 * Returns a volume's directory, if this node provisioned the volume or a pod here uses it. Clients cannot
 * supply arbitrary paths.
 */
function directoryOf({ rootDir, claims }: VolumeBackupDeps, { name, claim }: BackupVolume): string | undefined {
  const inUse = claims.locals().find(({ pvcRef }) => pvcRef.namespace === claim?.namespace && pvcRef.name === claim.name);
  const path = inUse?.path ?? join(rootDir, 'volumes', name);
  // Check with existsSync first, which never throws, so that one broken mount does not fail the node's other volumes.
  return existsSync(path) && statSync(path).isDirectory() ? path : undefined;
}

function writersOf(deps: VolumeBackupDeps, volumes: readonly BackupVolume[]): readonly Pod[] {
  const pods = deps.pods();
  if (pods === undefined) throw new Error('the kubelet is still starting');
  const isFinished = ({ status }: Pod) => status?.phase === 'Succeeded' || status?.phase === 'Failed';
  return pods.filter((pod) => !isFinished(pod) && volumes.some((volume) => writesTo(pod, volume)));
}

/**
 * Groups the volumes that share a pod, such as a database's data and its log, which must be copied
 * in one pause. Volumes that this node lacks are left out.
 */
export function planCopies(deps: VolumeBackupDeps, volumes: readonly BackupVolume[]): readonly (readonly string[])[] {
  let groups = volumes.filter((volume) => directoryOf(deps, volume) !== undefined).map((volume) => [volume]);
  for (const pod of writersOf(deps, groups.flat())) {
    const shared = groups.filter((group) => group.some((volume) => writesTo(pod, volume)));
    groups = [...groups.filter((group) => !shared.includes(group)), shared.flat()];
  }
  return groups.map((group) => group.map(({ name }) => name));
}

interface Copy {
  readonly output: Writable;
  readonly hold: BackupHold;
  note(note: VolumeNote): void;
}

/**
 * Writes a consistent copy of the volumes as `volumeFrames`. The pods are paused only while the
 * client is connected and making progress. Never rejects.
 * @param takesNotes whether the client knows the frame type `note`; otherwise every error fails the copy
 */
export async function copyVolumes(
  deps: VolumeBackupDeps,
  volumes: readonly BackupVolume[],
  output: Writable,
  takesNotes: boolean,
): Promise<void> {
  const { clock, holds, log } = deps;
  const aborter = new AbortController();
  output.once('close', () => aborter.abort(new Error('the client disconnected')));
  const terminating = () => (deps.pods() ?? []).filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  // Only pods deleted during the backup abort it. Otherwise a pod stuck in Terminating would fail every backup.
  const alreadyTerminating = new Set(terminating().map(keyOf));
  let copying: BackupHold | undefined;
  const beat = () => {
    writeFrame(output, volumeFrames.heartbeat);
    cancelBeat = clock.after(heartbeatMs, beat);
    if (copying === undefined) return;
    const deleted = terminating().find((pod) => holds.isPaused(pod) && !alreadyTerminating.has(keyOf(pod)));
    if (deleted !== undefined) aborter.abort(new Error(`pod ${keyOf(deleted)} is terminating; try again`));
    abortIfStalled(deps, copying, output);
  };
  let cancelBeat = clock.after(heartbeatMs, beat);
  const note = (one: VolumeNote) => {
    if (takesNotes) writeFrame(output, volumeFrames.note, Buffer.from(JSON.stringify(one)));
    else if (one.isError) throw new Error(one.message);
  };
  try {
    const hold = await holds.acquire(volumes, aborter);
    const copy = async () => {
      copying = hold;
      try {
        for (const volume of volumes) await copyVolume(deps, volume, { output, hold, note });
      } finally {
        copying = undefined;
      }
    };
    try {
      const pods = writersOf(deps, volumes);
      log.info({ pods: pods.map(keyOf) }, 'quiescing pods for a backup');
      for (const message of await whileQuiesced(deps, pods, hold, copy)) note({ message, isError: true });
    } finally {
      hold.release();
    }
    writeFrame(output, volumeFrames.done);
  } catch (error) {
    log.warn({ err: error }, 'failed to copy volumes for a backup');
    writeFrame(output, volumeFrames.error, Buffer.from(errorMessage(error)));
  } finally {
    cancelBeat();
    output.end();
  }
}

/** Called at each heartbeat. */
function abortIfStalled(deps: VolumeBackupDeps, hold: BackupHold, output: Writable): void {
  hold.idleMs += heartbeatMs;
  const isBlocked = output.writableNeedDrain;
  const limitMs = isBlocked && writersOf(deps, hold.volumes).length > 0 ? transferStallMs : harmlessStallMs;
  if (hold.idleMs < limitMs) return;
  const what = isBlocked ? "the backup's destination made no progress" : 'the volume yielded no data';
  hold.aborter.abort(new Error(`${what} for ${limitMs / 1_000} s`));
}

async function copyVolume(deps: VolumeBackupDeps, volume: BackupVolume, { output, hold, note }: Copy): Promise<void> {
  const { signal } = hold.aborter;
  signal.throwIfAborted();
  const directory = directoryOf(deps, volume);
  if (directory === undefined) throw new Error(`volume ${volume.name} no longer exists; try again`);
  const hasRunningWriter = writersOf(deps, [volume]).some((pod) => !deps.holds.isPaused(pod));
  const tar = packVolume(directory, hasRunningWriter);
  signal.addEventListener('abort', tar.kill);
  try {
    for await (const chunk of tar.stdout) {
      if (!writeFrame(output, volumeFrames.data, chunk)) await once(output, 'drain', { signal });
      hold.idleMs = 0;
    }
    const { failure, messages, isPartial } = await tar.ended;
    if (failure !== undefined) throw failure;
    if (messages.length > 0) note({ volume: volume.name, message: messages.join('; '), isError: isPartial });
    writeFrame(output, volumeFrames.endOfVolume);
  } finally {
    signal.removeEventListener('abort', tar.kill);
    tar.kill();
  }
}

/** @returns false if the caller should wait for `drain` */
function writeFrame(output: Writable, type: number, payload: Buffer = Buffer.alloc(0)): boolean {
  const header = Buffer.alloc(volumeFrameHeaderBytes, type);
  header.writeUInt32BE(payload.length, 1);
  return output.write(Buffer.concat([header, payload]));
}
