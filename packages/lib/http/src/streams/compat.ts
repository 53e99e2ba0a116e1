// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `endAndFlush`. */
  endAndFlush as flushed,
  /** @deprecated Use `writeAndFlush`. */
  writeAndFlush as written,
} from './stream-copy.js';
