import { posix } from 'node:path';
import { type ComposeFiles, composeFileNames, type Volume, type VolumeMount } from '@flotilla/api';
import type { HostEntry } from './facts.ts';
import { madeEntry } from './host-entries.ts';
import type { Mount } from './model.ts';
import { shortHash } from './names.ts';
import type { Sent } from './sent-files.ts';
import { isWithin } from './storage.ts';

export const secretBytesMax = 2 ** 20;
const { secretVolume, inlineSuffix } = composeFileNames;

export interface Mounts {
  readonly volumes: readonly Volume[];
  readonly volumeMounts: readonly VolumeMount[];
  /** The items of the service's Secret of files. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The archives that this Secret gets once they are packed, by the name of their volume. */
  readonly archives: ReadonlyMap<string, Sent>;
  /** Those of its keys that hold Compose's `secrets`, at another place than the usual. */
  readonly secretKeys: readonly string[];
  /** Undefined if the nodes need do nothing that Kubernetes has no field for. */
  readonly forNodes: ComposeFiles | undefined;
  /** See `ComposePod`. */
  readonly fill: readonly string[];
  /** By path. */
  readonly tmpfs: ReadonlyMap<string, Mount>;
  /** Those with data, which have a node or will get one. */
  readonly claims: readonly string[];
  /** Those of writable files that are as they were released. */
  readonly unwrittenClaims: readonly string[];
  readonly writesToClaim: boolean;
  /** Whether it may write to a mounted file that a service has changed. */
  readonly writesToFile: boolean;
}

export function claimVolume(claimName: string): Volume {
  return { name: `${claimName}-claim`, persistentVolumeClaim: { claimName } };
}

const volumeName = (mountPath: string): string => `mount-${shortHash(mountPath)}`;

/** Collects the volumes of one service's pods. */
export class PodVolumes {
  readonly secretPaths: string[] = [];
  readonly tmpfs = new Map<string, Mount>();
  readonly #volumes = new Map<string, Volume>();
  readonly #mounts: VolumeMount[] = [];
  readonly #files = new Map<string, Uint8Array>();
  readonly #items: { key: string; path: string; mode: number }[] = [];
  readonly #owners = new Map<string, readonly [number, number]>();
  /** By path. */
  readonly #archives = new Map<string, Sent>();
  readonly #fill: string[] = [];
  readonly #claims = new Set<string>();
  readonly #unwrittenClaims = new Set<string>();
  #writesToClaim = false;
  #writesToFile = false;

  add(mountPath: string, source: Omit<Volume, 'name'>, options: { subPath?: string | undefined; readOnly?: boolean } = {}): void {
    const { subPath, readOnly } = options;
    const volume = { name: volumeName(mountPath), ...source };
    this.#volumes.set(volume.name, volume);
    this.#mounts.push({ name: volume.name, mountPath, ...(subPath && { subPath }), ...(readOnly && { readOnly }) });
  }

  addClaim(mountPath: string, { claim, subPath }: { claim: string; subPath: string }, readOnly: boolean, fills: boolean): void {
    this.add(mountPath, claimVolume(claim), { subPath, readOnly });
    this.#claims.add(claim);
    if (fills) this.#fill.push(mountPath);
    if (!readOnly) this.#writesToClaim = true;
  }

  /** @param sent undefined after a problem */
  addArchive(mountPath: string, sent: Sent | undefined, readOnly: boolean): void {
    if (sent === undefined) return;
    this.#archives.set(mountPath, sent);
    if (sent.writable === undefined) {
      this.add(mountPath, { emptyDir: {} }, { readOnly: true });
      return;
    }

    const { claim: claimName } = sent.writable;
    this.add(mountPath, { persistentVolumeClaim: { claimName } }, { readOnly });
    (sent.isWritten ? this.#claims : this.#unwrittenClaims).add(claimName);
    if (sent.isWritten && !readOnly) this.#writesToFile = true;
  }

  /** By `subPath`, so that the container sees a plain file, and not the symbolic link of a Secret's volume. */
  addItem(mountPath: string, content: Uint8Array, { uid, gid, mode }: Pick<HostEntry, 'uid' | 'gid' | 'mode'>): void {
    const path = shortHash(mountPath);
    const key = `${shortHash(path, 10)}-${path}`;
    this.#files.set(key, content);
    this.#items.push({ key, path, mode: mode & 0o777 });
    if (uid + gid > 0) this.#owners.set(path, [uid, gid]);
    this.#mounts.push({ name: secretVolume, mountPath, subPath: path, readOnly: true });
  }

  finish(secretName: string): Mounts {
    const archives = new Map([...this.#archives].map(([path, sent]) => [volumeName(path), this.#withMountPoints(path, sent)]));
    const kinds = [...archives].map(([name, sent]) => [name, isDirectory(sent) ? 'directory' : 'file'] as const);
    const forNodes = {
      ...(archives.size > 0 && { archives: Object.fromEntries(kinds) }),
      ...(this.#owners.size > 0 && { owners: Object.fromEntries(this.#owners) }),
    };
    const secret = { secretName, ...(this.#items.length > 0 && { items: this.#items }) };
    const secretKeys = this.secretPaths.flatMap((target) => {
      const item = this.#items.find(({ path }) => path === shortHash(target));
      return item?.key ?? [volumeName(target), volumeName(target) + inlineSuffix];
    });

    return {
      volumes: [...this.#volumes.values(), ...(this.#items.length + archives.size > 0 ? [{ name: secretVolume, secret }] : [])],
      volumeMounts: this.#mounts,
      files: this.#files,
      archives,
      secretKeys,
      forNodes: Object.keys(forNodes).length > 0 ? forNodes : undefined,
      fill: this.#fill,
      tmpfs: this.tmpfs,
      claims: [...this.#claims],
      unwrittenClaims: [...this.#unwrittenClaims],
      writesToClaim: this.#writesToClaim,
      writesToFile: this.#writesToFile,
    };
  }

  /** A runtime cannot create a mount point in a read-only directory. */
  #withMountPoints(outer: string, sent: Sent): Sent {
    if (!isDirectory(sent)) return sent;
    const inner = this.#mounts.filter(({ mountPath }) => mountPath !== outer && isWithin(outer, mountPath));
    const points = inner.map(({ name, mountPath }) => {
      const archive = this.#archives.get(mountPath);
      const isFile = name === secretVolume || (archive !== undefined && !isDirectory(archive));
      return madeEntry(posix.relative(outer, mountPath), isFile ? 'file' : 'directory', isFile ? 0o644 : 0o755);
    });

    const isMissing = (point: HostEntry) =>
      !sent.entries.some(({ path, type }) => point.path === path || (type !== 'directory' && point.path.startsWith(`${path}/`)));
    return { ...sent, entries: [...sent.entries, ...points.filter(isMissing)] };
  }
}

function isDirectory({ source, writable }: Sent): boolean {
  return source.kind === 'directory' && writable === undefined;
}
