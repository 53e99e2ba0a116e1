// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Import it from `@flotilla/base`. */
  ProgressDeadline,
} from '@flotilla/base';
export {
  /** @deprecated Use `logoutWarning`. */
  logoutWarning as endsAtLogout,
} from './system/own-cgroup.js';
export {
  /** @deprecated Use `needsUserNamespace`. */
  needsUserNamespace as needsOwnRoot,
  /** @deprecated Use `rerunInUserNamespace`. */
  rerunInUserNamespace as rerunAsOwnRoot,
} from './system/run-in-user-namespace.js';
