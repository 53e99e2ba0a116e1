export {
  endAndFlush,
  /** @deprecated Use `endAndFlush`. */
  endAndFlush as flushed,
  StreamCopy,
  tunnel,
  writeAndFlush,
  /** @deprecated Use `writeAndFlush`. */
  writeAndFlush as written,
} from './stream-copy.js';
