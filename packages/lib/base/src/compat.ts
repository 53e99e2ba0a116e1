// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `expandPool`. */
  expandPool as expandIpv4Pool,
} from './ip/pool.js';
