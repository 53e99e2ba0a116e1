export { chooseRuntime } from './choose-runtime.js';
export type { Housekeeping } from './housekeeping.js';
export { mountNfs, mountTmpfs, readMounts, unmountBelow } from './mount-table.js';
export { formatResolvConf } from './resolv-conf.js';
export type * from './runtime.js';
export { RuntimeConfigError, RuntimeError, StopDeadline } from './runtime.js';
export { runtimeDir } from './runtime-dir.js';
export { stopAllContainers } from './stop-all.js';
