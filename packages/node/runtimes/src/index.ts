export { bindPinned } from './bind-mount.js';
export { chooseRuntime } from './choose-runtime.js';
export type { CdiEdits } from './container-devices.js';
export { type HiddenArguments, withoutHidden } from './hidden-arguments.js';
export type { Housekeeping } from './housekeeping.js';
export { listPids, readStat } from './local/proc.js';
export {
  type MountPoint,
  mountHugetlbfs,
  mountTmpfs,
  parseMountInfo,
  readMounts,
  shareMountOf,
  unmountBelow,
} from './mount-table.js';
export { findLogDirectory } from './pinned/log-directory.js';
export { type EntryName, PinnedPath } from './pinned/pinned-path.js';
export { removeEntry, removeTree, walkTree } from './pinned/walk-tree.js';
export { formatResolvConf } from './resolv-conf.js';
export type * from './runtime.js';
export { RuntimeConfigError, RuntimeError, StopDeadline } from './runtime.js';
export { runtimeDir } from './runtime-dir.js';
export { stopAllContainers } from './stop-all.js';
export { mountNfs } from './volume-access/mount-nfs.js';
export {
  applyFsGroup,
  type FileFacts,
  type FileSystemFacts,
  nfsSource,
  pinSubPath,
  VolumeNotResponding,
  volumeAccess,
} from './volumes.js';
