export { BuiltinRuntime } from './builtin-runtime.js';
export { findOciRuntime, obtainedRuntimePath, ociRuntimeVariable } from './oci/find-runtime.js';
export { findPrograms } from './run-program.js';
export { canLimitResources } from './try-limits.js';
