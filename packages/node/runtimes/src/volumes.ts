// What the kubelet needs to work on volumes that may hang.
export { applyFsGroup } from './pinned/ownership.js';
export { pinSubPath } from './pinned/sub-path.js';
export { nfsSource } from './volume-access/mount-nfs.js';
export { type FileSystemFacts, VolumeNotResponding, volumeAccess } from './volume-access/volume-access.js';
export type { FileFacts } from './volume-operations.js';
