import { isReady, type Node, type Persisted, resourceTypes } from '@flotilla/api';
import { mebibytesQuantity } from '@flotilla/base';
import { type Finding, finding } from '../finding.ts';
import { fullDisk, warnAboveFraction } from '../limits.ts';
import { conditionOf, type Disk, type FileSystem, type View } from '../view.ts';

/** The use of one resource of a file system. */
interface Usage {
  readonly resource: 'bytes' | 'inodes';
  /** How messages refer to the file system. */
  readonly title: 'disk' | 'image disk';
  readonly usedFraction: number;
  readonly isFull: boolean;
  readonly text: string;
}

function usagesOf({ availableBytes, capacityBytes, inodes = 0, inodesFree = 0 }: FileSystem, title: Usage['title']): Usage[] {
  const mebibytes = (bytes: number) => mebibytesQuantity(bytes, Math.floor);
  const ofBytes: Usage = {
    resource: 'bytes',
    title,
    usedFraction: 1 - availableBytes / capacityBytes,
    isFull: availableBytes < Math.min(fullDisk.bytes, fullDisk.fraction * capacityBytes),
    text: `${mebibytes(availableBytes)} of ${mebibytes(capacityBytes)} are available.`,
  };
  const ofInodes: Usage = {
    resource: 'inodes',
    title,
    usedFraction: 1 - inodesFree / inodes,
    isFull: inodesFree < Math.min(fullDisk.inodes, fullDisk.fraction * inodes),
    text: `${inodesFree} of ${inodes} inodes are free.`,
  };
  // A file system that allocates inodes on demand, such as btrfs, reports none.
  return inodes > 0 ? [ofBytes, ofInodes] : [ofBytes];
}

/** What runs out first: the space or the inodes, of the node's disk or of a separate one for images. */
export function scarcest(disk: Disk): Usage | undefined {
  const isSeparate = disk.images !== undefined && disk.images.capacityBytes !== disk.capacityBytes;
  return [...usagesOf(disk, 'disk'), ...(isSeparate ? usagesOf(disk.images, 'image disk') : [])].sort(
    (a, b) => Number(b.isFull) - Number(a.isFull) || b.usedFraction - a.usedFraction,
  )[0];
}

export const inodesFix = 'Delete files, however small; "du --inodes -x /var/lib | sort -n | tail" shows where most are.';

/**
 * Reports a node with DiskPressure or a full disk. Disk usage is also read directly, because a local cluster
 * has no disk-based eviction and so never sets DiskPressure.
 */
export function diskFull(view: View, node: Persisted<Node>): readonly Finding[] {
  const pressure = conditionOf(node, 'DiskPressure', 'True');
  const disk = isReady(node) ? view.disk(node) : undefined;
  const usage = disk && scarcest(disk);
  if (usage?.isFull !== true && pressure === undefined) return [];
  const effect =
    pressure === undefined ? 'Image pulls, logs and writes to volumes fail.' : 'The node accepts no new pods, except consoles.';
  return [
    finding(node, {
      reason: pressure === undefined ? 'DiskFull' : 'DiskPressure',
      evidence: [usage?.text, disk && largestClaim(view, disk), pressure?.message, effect],
      ...explain(node.metadata.name, usage),
    }),
  ];
}

/** A claim can fill the disk within its size, and then has no finding of its own. */
function largestClaim(view: View, { volumes = [] }: Disk): string | undefined {
  const [volume] = [...volumes].sort((a, b) => b.usedBytes - a.usedBytes);
  if (volume === undefined) return undefined;
  const claim = view.list(resourceTypes.persistentVolumeClaims)?.find(({ spec }) => spec.volumeName === volume.name);
  if (claim === undefined) return undefined;
  const { namespace, name } = claim.metadata;
  return `The largest claim on the node, ${namespace}/${name}, holds ${Math.ceil(volume.usedBytes / 2 ** 20)}Mi.`;
}

function explain(node: string, usage: Usage | undefined): { readonly cause: string; readonly fix: string } {
  const { title = 'disk', isFull = false } = usage ?? {};
  if (usage !== undefined && usage.usedFraction < warnAboveFraction)
    return {
      cause: `Node ${node} still has DiskPressure, although its disk has room`,
      fix: "Wait: by default, the kubelet clears the condition within 20 s of the shortage. If it stays, check the kubelet's eviction thresholds and evictionPressureTransitionPeriod.",
    };
  if (usage?.resource === 'inodes')
    return { cause: `The ${title} of node ${node} has ${isFull ? 'no' : 'few'} inodes left`, fix: inodesFix };
  return {
    cause: isFull ? `The ${title} of node ${node} is full` : `Node ${node} has DiskPressure: its ${title} is nearly full`,
    fix: 'Free disk space on the node, or enlarge its disk. To delete data from a volume, use "flotilla run deployment/NAME -- sh". Volumes share it with images, logs and emptyDirs, and are not limited to their size.',
  };
}
