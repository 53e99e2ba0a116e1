export { CriNodeImages } from './node-images.js';
export { openCri } from './open-cri.js';
export {
  recordRuntime,
  /** @deprecated Use `recordRuntime`. */
  recordRuntime as rememberPods,
} from './stop-without-kubelet.js';
