// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `diskPressurePolicy`. */
  diskPressurePolicy as urgent,
} from './garbage-collection/plan-collection.js';
export {
  /** @deprecated Use `ensureBuiltinImages`. */
  ensureBuiltinImages as ensureOwnImages,
  /** @deprecated Use `findBuiltinImage`. */
  findBuiltinImage as findOwnImage,
} from './own/own-images.js';
