export { withoutNulls, withSortedKeys } from '../json.js';
export { threeWayPatch } from './three-way-patch.js';
