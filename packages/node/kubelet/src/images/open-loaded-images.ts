import { readImageCatalog } from '@flotilla/client';
import { BlobStore, LoadRecords, PullRecords } from '@flotilla/images';
import type { KubeletDeps } from '../kubelet-deps.js';
import { LoadedImages, type LoadedImagesOptions } from './loaded-images.js';
import { peerBlobs } from './peer-blobs.js';

export function openLoadedImages(
  imageDir: string,
  { client, runtime, clock, random, log, signal }: KubeletDeps,
  listeners: Pick<LoadedImagesOptions, 'onLoaded' | 'onCollected'>,
): LoadedImages | undefined {
  if (runtime.addImage === undefined) return undefined;
  const blobs = new BlobStore(imageDir, clock);
  return new LoadedImages({
    ...listeners,
    runtime,
    blobs,
    records: new LoadRecords(imageDir),
    pulls: new PullRecords(imageDir),
    fetchBlobs: peerBlobs(client, blobs, random, signal),
    readCatalog: (stop) => readImageCatalog(client, stop),
    clock,
    log,
  });
}
