import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { attachedVolumeName } from '@flotilla/controller-kit';
import { writeFileAtomic } from '@flotilla/system';

/**
 * Kubernetes' `vol_data.json`, stored beside a mount. It has everything needed to tear the volume
 * down after a kubelet restart.
 */
export interface VolumeData {
  readonly driverName: string;
  readonly volumeHandle: string;
  readonly specVolID?: string;
  readonly nodeName?: string;
  readonly volumeLifecycleMode?: string;
  /** Set for a raw block volume, which is published outside the pod's directory. Absent for a file system volume. */
  readonly volumeMode?: 'Block';
  /** The name of the VolumeAttachment. Set only for attached volumes. */
  readonly attachmentID?: string;
  /** For a block volume: the PersistentVolume under whose name it is staged, if several have this handle. */
  readonly stagedAs?: string | undefined;
  /** The label of `mount -o context`. The files of such a volume cannot be relabelled. */
  readonly seLinuxMountContext?: string | undefined;
  /** Set if every attempt to publish the volume has definitely failed. It may still be staged. */
  readonly neverPublished?: true;
}

const fileName = 'vol_data.json';

export interface PublishedVolume {
  readonly data: VolumeData;
  readonly targetPath: string;
}

/** The volume's name in a Node's status. */
export function uniqueNameOf({ driverName, volumeHandle }: VolumeData): string {
  return attachedVolumeName({ driver: driverName, handle: volumeHandle });
}

/** The target path of a file system volume. It also identifies a pod's use of a block volume. */
export function targetPathOf(podDir: string, specName: string): string {
  return join(podDir, 'volumes', 'kubernetes.io~csi', specName, 'mount');
}

/** @param path the mount point; the file is written to its parent directory */
export async function writeVolumeData(path: string, data: VolumeData): Promise<void> {
  writeFileAtomic(join(dirname(path), fileName), JSON.stringify(data), { directoryMode: 0o750 });
}

/**
 * Removes a volume's mount point and `vol_data.json`.
 * @throws Error if the mount point is not empty, since it may still hold the volume's data
 */
export async function removeVolumeDirectory(path: string): Promise<void> {
  await rmdir(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return; // The driver has already removed the mount point, as CSI requires.
    throw error;
  });
  await rm(join(dirname(path), fileName), { force: true });
  // A non-empty volume directory may stay, because the kubelet ignores one without `vol_data.json`.
  await rmdir(dirname(path)).catch(ignoreCodes('ENOENT', 'ENOTEMPTY'));
}

/**
 * Removes the file that an unpublished device was mounted on, which some drivers leave behind.
 * @throws Error if it is still mounted
 */
export async function removeDeviceFile(path: string): Promise<void> {
  await rm(path, { force: true });
  await rmdir(dirname(path)).catch(ignoreCodes('ENOENT', 'ENOTEMPTY'));
}

/** The volumes of one pod for which publishing was attempted. */
export async function publishedVolumesOfPod(podDir: string): Promise<readonly PublishedVolume[]> {
  const folder = join(podDir, 'volumes', 'kubernetes.io~csi');
  const found = (await readNames(folder)).map(async (name) => {
    const data = await readVolumeData(join(folder, name));
    return data === undefined ? [] : [{ data, targetPath: join(folder, name, 'mount') }];
  });
  return (await Promise.all(found)).flat();
}

/** Like `publishedVolumesOfPod`, for all pods on the node. */
export async function publishedOnNode(podsDir: string): Promise<readonly PublishedVolume[]> {
  return (await Promise.all((await readNames(podsDir)).map((uid) => publishedVolumesOfPod(join(podsDir, uid))))).flat();
}

export async function readVolumeData(folder: string): Promise<VolumeData | undefined> {
  try {
    return JSON.parse(await readFile(join(folder, fileName), 'utf8')) as VolumeData;
  } catch (error) {
    // Treat a corrupt `vol_data.json` as missing. The next setup of the volume rewrites it.
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

async function readNames(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(ignoreCodes('ENOENT', 'ENOTDIR'))) ?? [];
}
