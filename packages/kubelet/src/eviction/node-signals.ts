import { stat, statfs } from 'node:fs/promises';
import type { Signal } from '../configuration/eviction-thresholds.js';
import type { Machine } from '../node/machine.js';
import type { Observation, Observations } from './pressure.js';

export interface SignalSource {
  /** The node as a whole; its disk is the one with the kubelet's folder. */
  readonly machine: Machine;
  readonly rootDir: string;
  /** A folder on the disk with the images, where they are not the kubelet's. */
  readonly imageDir: string | undefined;
}

export interface NodeSignals {
  readonly observations: Observations;
  /** Images have a disk of their own: to delete them makes no room for anything else. */
  readonly ownImageDisk: boolean;
}

export async function readSignals({ machine, rootDir, imageDir }: SignalSource): Promise<NodeSignals> {
  const nodefs = { available: machine.diskAvailableBytes, capacity: machine.diskBytes };
  const nodeInodes = { available: machine.inodesFree, capacity: machine.inodes };
  const images = imageDir === undefined || (await sameDisk(rootDir, imageDir)) ? undefined : await statfs(imageDir);
  const observations = new Map<Signal, Observation>([
    ['memory.available', { available: machine.memoryAvailableBytes, capacity: machine.memoryBytes }],
    ['nodefs.available', nodefs],
    [
      'imagefs.available',
      images === undefined ? nodefs : { available: images.bavail * images.bsize, capacity: images.blocks * images.bsize },
    ],
    ['pid.available', { available: machine.pidsMax - machine.pids, capacity: machine.pidsMax }],
  ]);
  // Some file systems have no fixed number of files, and say that there are none.
  if (nodeInodes.capacity > 0) observations.set('nodefs.inodesFree', nodeInodes);
  const imageInodes = images === undefined ? nodeInodes : { available: images.ffree, capacity: images.files };
  if (imageInodes.capacity > 0) observations.set('imagefs.inodesFree', imageInodes);
  return { observations, ownImageDisk: images !== undefined };
}

async function sameDisk(one: string, other: string): Promise<boolean> {
  const [a, b] = await Promise.all([stat(one), stat(other)]);
  return a.dev === b.dev;
}
