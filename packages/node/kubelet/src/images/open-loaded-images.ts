import { readImageCatalog } from '@flotilla/client';
import { BlobStore, LoadRecords, PullRecords } from '@flotilla/images';
import type { KubeletConfig } from '../config.ts';
import type { KubeletDeps } from '../kubelet-deps.ts';
import { ImageRoom } from './image-room.ts';
import { LoadedImages, type LoadedImagesOptions } from './loaded-images.ts';
import { peerBlobs } from './peer-blobs.ts';

export function openLoadedImages(
  { imageDir, rootDir, thresholds }: KubeletConfig,
  { client, runtime, clock, random, log, signal }: KubeletDeps,
  listeners: Pick<LoadedImagesOptions, 'onLoaded' | 'onCollected'>,
): LoadedImages | undefined {
  if (runtime.addImage === undefined) return undefined;
  const room = new ImageRoom({
    thresholds,
    rootDir,
    imageFolder: () => runtime.imageFolder(),
    freeImages: (hasRoom) => loaded.free(hasRoom),
  });
  const blobs = new BlobStore(imageDir, clock, (needed) => room.require(needed, imageDir));
  const loaded: LoadedImages = new LoadedImages({
    ...listeners,
    runtime,
    blobs,
    records: new LoadRecords(imageDir),
    pulls: new PullRecords(imageDir),
    requireRoom: (needed, directory) => room.require(needed, directory),
    fetchBlobs: peerBlobs(client, blobs, random, signal),
    readCatalog: (stop) => readImageCatalog(client, stop),
    clock,
    log,
  });
  return loaded;
}
