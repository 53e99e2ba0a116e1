// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Import it from `@flotilla/base`. */
  DeadlineError,
  /** @deprecated Import it from `@flotilla/base`. */
  withDeadline,
} from '@flotilla/base';
export {
  /** @deprecated Use `combineRunnables`. */
  combineRunnables as together,
} from './controller-builder.js';
export {
  /** @deprecated Use `hasReachedVersion`. */
  hasReachedVersion as hasReached,
} from './expectations.js';
export {
  /** @deprecated Use `isBoundToClaim`. */
  isBoundToClaim as isMeantFor,
} from './match-volume.js';
