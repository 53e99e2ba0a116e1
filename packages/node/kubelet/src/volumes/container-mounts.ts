import { lstat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { Container, VolumeMount } from '@flotilla/api';
import { errorMessage, ignoreCodes } from '@flotilla/base';
import type { EnvEntry, Mount } from '@flotilla/runtimes';
import { pinSubPath, volumeAccess } from '@flotilla/runtimes';
import { ExpansionBudget, expand } from '../pod-model/expansion.ts';
import type { NodeFeatures } from '../pod-model/unsupported-fields.ts';
import type { SourcedVolume } from './claims.ts';
import { readVolumeData } from './csi/volume-data.ts';
import { VolumeError } from './payload.ts';
import { checkSubPath, subPathTarget } from './sub-path.ts';

export interface PreparedVolume {
  readonly path: string;
  readonly source: SourcedVolume;
  /** The part of the directory that stands for the volume. The pod gets nothing else of it. */
  readonly subPath?: string;
  readonly isReadOnly?: boolean;
  /**
   * Returns extra mounts to nest inside a mount of this volume without `subPath`, such as per-node
   * directories under a hostPath of `/`.
   */
  mountsBelow?(mount: Mount): Promise<readonly Mount[]>;
}

/** A mount that `mountsBelow` adds inside another. */
interface NestedMount {
  readonly outer: Mount;
  readonly inner: Mount;
}

/**
 * The mounts and devices of one container.
 * @param env the container's variables, for `subPathExpr`
 * @param podDir where subPaths are bound; undefined if this node cannot mount
 * @throws VolumeError
 */
export async function containerMounts(
  container: Container,
  volumeOf: (name: string) => PreparedVolume,
  env: readonly EnvEntry[],
  features: NodeFeatures,
  podDir: string | undefined,
): Promise<Mount[]> {
  const mounts: Mount[] = [];
  const fromApi: Mount[] = [];
  const nested: NestedMount[] = [];
  // Prepare the mounts sequentially, because two subPaths may create the same directory.
  for (const [index, given] of (container.volumeMounts ?? []).entries()) {
    const volume = volumeOf(given.name);
    const subPath = volume.subPath ?? subPathOf(given, env);
    if (volume.source.image !== undefined) {
      mounts.push(imageMount(given, subPath, volume.source.image.reference));
      continue;
    }

    const target = podDir === undefined ? undefined : subPathTarget(podDir, given.name, container.name, index);
    const mount = await prepareBindMount(given, volume, { subPath, target }, features);
    mounts.push(mount);
    if (subPath !== '') continue;

    if (isFromApi(volume.source)) fromApi.push(mount);
    for (const inner of (await volume.mountsBelow?.(mount)) ?? []) nested.push({ outer: mount, inner });
  }

  mounts.push(...nested.filter((one) => !isCovered(one, mounts)).map(({ inner }) => inner));
  if (features.isolation) for (const outer of fromApi) for (const inner of mounts) await createMountPoint(outer, inner);

  for (const { name, devicePath } of container.volumeDevices ?? []) {
    const { path, source } = volumeOf(name);
    mounts.push({
      hostPath: await volumeAccess.run(path, 'realpath', path),
      containerPath: devicePath,
      readOnly: isReadOnly(source),
      isDevice: true,
    });
  }
  return mounts;
}

function imageMount({ mountPath }: VolumeMount, subPath: string, reference: string | undefined): Mount {
  checkSubPath(subPath);
  return { hostPath: '', image: { reference: reference ?? '', subPath }, containerPath: resolve('/', mountPath), readOnly: true };
}

async function prepareBindMount(
  { mountPath, readOnly = false, recursiveReadOnly = 'Disabled', mountPropagation: mode }: VolumeMount,
  { path, source, isReadOnly: isProtected = false }: PreparedVolume,
  { subPath, target }: { readonly subPath: string; readonly target: string | undefined },
  features: NodeFeatures,
): Promise<Mount> {
  const propagation = mode === 'HostToContainer' || mode === 'Bidirectional' ? mode : undefined;
  return {
    hostPath:
      subPath === '' ? await volumeAccess.run(path, 'realpath', path) : await bindSubPath(path, subPath, target, propagation),
    containerPath: resolve('/', mountPath),
    readOnly: readOnly || isProtected || isReadOnly(source),
    ...(recursiveReadOnly !== 'Disabled' && features.recursiveReadOnlyMounts && { recursiveReadOnly: true }),
    ...(features.seLinux && isRelabeled(source) && !(await hasMountLabel(source, path)) && { selinuxRelabel: true }),
    ...(propagation !== undefined && { propagation }),
  };
}

/** @throws VolumeError */
async function bindSubPath(
  volume: string,
  subPath: string,
  target: string | undefined,
  propagation: Mount['propagation'],
): Promise<string> {
  checkSubPath(subPath);
  try {
    return await volumeAccess.run(`${volume}/${subPath}`, 'prepareSubPath', volume, subPath, target, propagation);
  } catch (error) {
    throw new VolumeError(errorMessage(error), { cause: error });
  }
}

/** Whether another of the container's `volumeMounts` covers the path of a nested mount. */
function isCovered({ outer, inner }: NestedMount, mounts: readonly Mount[]): boolean {
  return mounts.some((other) => other !== outer && covers(outer, other) && covers(other, inner));
}

function covers(outer: Mount, inner: Mount): boolean {
  return `${inner.containerPath}/`.startsWith(`${outer.containerPath}/`);
}

/** Whether the volume's source is read-only, regardless of its `volumeMounts`. */
export function isReadOnly(volume: SourcedVolume): boolean {
  const sources = [volume.persistentVolumeClaim, volume.nfs, volume.csi, volume.persistent?.spec.csi];
  return isFromApi(volume) || sources.some((source) => source?.readOnly === true);
}

function isFromApi({ configMap, secret, downwardAPI, projected }: SourcedVolume): boolean {
  return (configMap ?? secret ?? downwardAPI ?? projected) !== undefined;
}

/**
 * Whether the runtime should relabel the volume for SELinux. Host files and storage shared with other nodes
 * keep their labels.
 */
function isRelabeled(volume: SourcedVolume): boolean {
  const isShared = volume.persistent?.spec.accessModes?.some((mode) => mode.endsWith('Many')) ?? false;
  return isFromApi(volume) || (volume.hostPath === undefined && volume.nfs === undefined && !isShared && !isReadOnly(volume));
}

async function hasMountLabel({ persistent }: SourcedVolume, path: string): Promise<boolean> {
  return persistent !== undefined && (await readVolumeData(dirname(path)))?.seLinuxMountContext !== undefined;
}

function subPathOf({ subPath = '', subPathExpr = '' }: VolumeMount, env: readonly EnvEntry[]): string {
  if (subPathExpr === '') return subPath;
  const values = new Map(env.map(({ name, value }) => [name, value]));
  const lookup = (variable: string) => {
    const value = values.get(variable);
    if (!value) throw new VolumeError(`missing value for ${variable}`); // an empty subPath would expose the whole volume
    return value;
  };
  return expand(subPathExpr, lookup, new ExpansionBudget('subPathExpr'));
}

/**
 * Creates the mount point for `inner` if it is nested in `outer`, because the runtime cannot create one
 * inside a read-only mount.
 */
async function createMountPoint(outer: Mount, inner: Mount): Promise<void> {
  if (!inner.containerPath.startsWith(`${outer.containerPath}/`)) return;
  const path = relative(outer.containerPath, inner.containerPath);
  const top = await lstat(join(outer.hostPath, path.split('/', 1)[0] ?? '')).catch(ignoreCodes('ENOENT', 'ENOTDIR'));
  // No mount point is needed: a symlink means that the volume already projects a key at this path.
  if (top?.isSymbolicLink()) return;
  const isDirectory =
    inner.image !== undefined || (await volumeAccess.run(inner.hostPath, 'stat', inner.hostPath)).type === 'directory';
  if (isDirectory) return (await pinSubPath(outer.hostPath, path)).close();
  const parent = await pinSubPath(outer.hostPath, dirname(path));
  await parent.use(() => writeFile(parent.at(basename(path)), '', { flag: 'wx' }).catch(ignoreCodes('EEXIST')));
}
