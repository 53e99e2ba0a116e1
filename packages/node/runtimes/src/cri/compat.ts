// Kept for programs that were written against earlier releases.

export {
  /** @deprecated Use `recordRuntime`. */
  recordRuntime as rememberPods,
} from './stop-without-kubelet.js';
