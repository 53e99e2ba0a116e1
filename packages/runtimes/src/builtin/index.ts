export { BuiltinRuntime } from './builtin-runtime.js';
