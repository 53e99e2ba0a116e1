export { LogWriter, lineBytesMax } from '../local/log-writer.js';
export { pidsWithEnvironment } from '../local/proc.js';
export { containerdConfiguration, whyNoContainerd } from './containerd.js';
export { ContainerdHost } from './containerd-runtime.js';
export { fuse, mountHungFileSystem } from './hung-file-system.js';
