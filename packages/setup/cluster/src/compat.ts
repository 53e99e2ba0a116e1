// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `applyAddonsWithRetry`. */
  applyAddonsWithRetry as introduceAddons,
  /** @deprecated Use `createOrReplace`. */
  createOrReplace as put,
} from './addons/addons.js';
export {
  /** @deprecated Use `cliCommandName`. */
  cliCommandName as ownName,
} from './checkout.js';
export {
  /** @deprecated Use `certificateInKubeconfig`. */
  certificateInKubeconfig as inKubeconfig,
  /** @deprecated Use `needsRenewal`. */
  needsRenewal as isDue,
} from './pki/expiry.js';
