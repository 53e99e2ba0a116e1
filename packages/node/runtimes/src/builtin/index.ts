export { BuiltinRuntime } from './builtin-runtime.js';
export { canLimitResources } from './cgroup-support.js';
export { findPrograms } from './host-tools.js';
export { runningLogKeeper } from './keeper-process.js';
export { findOciRuntime, obtainedRuntimePath, ociRuntimeVariable } from './oci/find-runtime.js';
export { containersWithoutEngine } from './old-containers.js';
export { tryContainer } from './try-container.js';
