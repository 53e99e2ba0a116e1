import {
  type DiskSpace,
  defaultReserve,
  ignoreNotFound,
  missingSpace,
  type NodeRoom,
  noSpace,
  StatusError,
  spareSpace,
} from '@flotilla/api';
import { type ApiClient, presentVolumes } from '@flotilla/client';
import { kubeletPath } from '../access/nodes.js';
import { remoteRoomCheckBytes } from '../limits.js';
import { NoRoomError } from '../write-guard.js';

type Client = Pick<ApiClient, 'request'>;

/** @returns undefined if the kubelet is from before 0.7, and lacks the route */
async function measure<T>(client: Client, node: string, route: string, names: readonly string[]): Promise<T | undefined> {
  const request = {
    method: 'POST',
    path: kubeletPath(node, 'volumeBackups', route),
    body: names.map((name) => ({ name })),
  } as const;
  for (;;) {
    const response = await client.request<{ readonly result?: T }>(request).catch(ignoreNotFound);
    if (response === undefined || response.result !== undefined) return response?.result;
  }
}

interface Summary {
  readonly fs: Readonly<Record<'availableBytes' | 'capacityBytes' | 'inodes' | 'inodesFree', number>>;
  readonly localVolumes?: readonly { readonly name: string; readonly usedBytes: number; readonly inodesUsed: number }[];
}

async function summaryOf(client: Client, node: string): Promise<Summary> {
  return (await client.request<{ node: Summary }>({ method: 'GET', path: kubeletPath(node, 'stats', 'summary') })).node;
}

export async function volumeSizes(client: Client, node: string, names: readonly string[]): Promise<readonly DiskSpace[]> {
  const sizes = await measure<readonly DiskSpace[]>(client, node, 'sizes', names);
  if (sizes !== undefined) return sizes;
  const { localVolumes = [] } = await summaryOf(client, node);
  return names.map((name) => {
    const measured = localVolumes.find((volume) => volume.name === name);
    return measured === undefined ? noSpace : { bytes: measured.usedBytes, files: measured.inodesUsed };
  });
}

interface EvictionSettings {
  readonly evictionHard?: object;
  readonly evictionSoft?: object;
  readonly mergeDefaultEvictionSettings?: boolean;
}

/** False for the kubelets of a local cluster. True if the kubelet does not serve its configuration. */
async function hasDiskThresholds(client: Client, node: string): Promise<boolean> {
  const response = await client
    .request<{ readonly kubeletconfig?: EvictionSettings }>({ method: 'GET', path: kubeletPath(node, 'configz') })
    .catch((error: unknown) => {
      if (error instanceof StatusError) return undefined;
      throw error;
    });
  const settings = response?.kubeletconfig;
  if (settings?.evictionHard === undefined || settings.mergeDefaultEvictionSettings === true) return true;
  return Object.keys({ ...settings.evictionHard, ...settings.evictionSoft }).some((signal) => signal.includes('fs.'));
}

/**
 * A kubelet from before 0.7 is taken to have the default thresholds, if it has any for disks.
 * @param names the volumes that are about to be copied to the node
 */
export async function nodeRoom(
  client: Client,
  node: string,
  names: readonly string[] = [],
): Promise<NodeRoom & { readonly isOldKubelet?: true }> {
  const room = await measure<NodeRoom>(client, node, 'room', names);
  if (room !== undefined) return room;
  const { availableBytes, capacityBytes, inodes, inodesFree } = (await summaryOf(client, node)).fs;
  const reserved = (await hasDiskThresholds(client, node)) ? defaultReserve({ bytes: capacityBytes, files: inodes }) : noSpace;
  const spare = spareSpace(
    { bavail: availableBytes, blocks: capacityBytes, bsize: 1, ffree: inodesFree, files: inodes },
    reserved,
  );
  const disk = { reserved, spare };
  return { volumes: disk, images: disk, present: await presentVolumes(client, node, names), isOldKubelet: true };
}

/** @throws NoRoomError */
export function requireSpare(node: string, needed: DiskSpace, spare: DiskSpace): void {
  const missing = missingSpace(needed, spare);
  if (missing !== undefined)
    throw new NoRoomError(`no room on ${node}: it needs ${missing} more to stay above its eviction threshold; free space there`);
}

/**
 * Passes chunks on to a node that does not check its own disk, for as long as the rest of them fits there.
 * @throws NoRoomError
 */
export async function* whileRoomOn(
  client: Client,
  { node, disk, bytes }: { readonly node: string; readonly disk: 'volumes' | 'images'; readonly bytes: number },
  chunks: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  let sentBytes = 0;
  let checkedUntil = 0;
  for await (const chunk of chunks) {
    if (sentBytes >= checkedUntil) {
      requireSpare(node, { bytes: Math.max(0, bytes - sentBytes), files: 0 }, (await nodeRoom(client, node))[disk].spare);
      checkedUntil = sentBytes + remoteRoomCheckBytes;
    }
    sentBytes += chunk.length;
    yield chunk;
  }
}
