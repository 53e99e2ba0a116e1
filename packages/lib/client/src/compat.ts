// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `nonResourceAccess`. */
  nonResourceAccess as pageAccess,
  /** @deprecated Use `openNonResourceAccess`. */
  openNonResourceAccess as openPageAccess,
} from './access/page-access.js';
export {
  /** @deprecated Use `readUpgradeError`. */
  readUpgradeError as refusalOf,
} from './transport/upgrade-error.js';
