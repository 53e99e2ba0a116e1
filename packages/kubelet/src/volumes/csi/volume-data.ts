import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeFileAtomic } from '@flotilla/process';

/** `vol_data.json` beside a mounted volume, in Kubernetes' words: all that is needed to take it away again, by whichever kubelet comes. */
export interface VolumeData {
  readonly driverName: string;
  readonly volumeHandle: string;
  readonly specVolID?: string;
  readonly nodeName?: string;
  readonly volumeLifecycleMode?: string;
  /** Only of volumes that were attached to the node. */
  readonly attachmentID?: string;
}

const fileName = 'vol_data.json';

export interface PublishedVolume {
  readonly data: VolumeData;
  readonly targetPath: string;
}

/** Where the driver puts a pod's volume. */
export function targetPathOf(podDir: string, specName: string): string {
  return join(podDir, 'volumes', 'kubernetes.io~csi', specName, 'mount');
}

/** @param path of the mount; the file lies beside it */
export async function writeVolumeData(path: string, data: VolumeData): Promise<void> {
  writeFileAtomic(join(dirname(path), fileName), JSON.stringify(data), { directoryMode: 0o750 });
}

/** Deletes a volume's folder. @throws Error when the driver has left something there: that may be the data itself */
export async function removeVolumeFolder(path: string): Promise<void> {
  await rmdir(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return; // the driver has cleaned up, as it should
    throw error;
  });
  await rm(join(dirname(path), fileName), { force: true });
  await rmdir(dirname(path)).catch(() => {}); // whoever looks next sees no volume there
}

/** Volumes of one pod that a driver was asked to publish. */
export async function publishedIn(podDir: string): Promise<readonly PublishedVolume[]> {
  const folder = join(podDir, 'volumes', 'kubernetes.io~csi');
  const found = (await readNames(folder)).map(async (name) => {
    const data = await readVolumeData(join(folder, name));
    return data === undefined ? [] : [{ data, targetPath: join(folder, name, 'mount') }];
  });
  return (await Promise.all(found)).flat();
}

/** Of all pods of the node. */
export async function publishedOnNode(podsDir: string): Promise<readonly PublishedVolume[]> {
  return (await Promise.all((await readNames(podsDir)).map((uid) => publishedIn(join(podsDir, uid))))).flat();
}

async function readVolumeData(folder: string): Promise<VolumeData | undefined> {
  try {
    return JSON.parse(await readFile(join(folder, fileName), 'utf8')) as VolumeData;
  } catch (error) {
    // The next set-up rewrites a damaged file.
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

async function readNames(folder: string): Promise<readonly string[]> {
  try {
    return await readdir(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
