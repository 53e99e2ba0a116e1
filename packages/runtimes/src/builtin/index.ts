export { BuiltinRuntime } from './builtin-runtime.js';
export { canLimitResources } from './try-limits.js';
