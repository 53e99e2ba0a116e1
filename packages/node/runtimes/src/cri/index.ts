export { addOnConfig } from './cni-config.js';
export { CriNodeImages } from './node-images.js';
export { openCri } from './open-cri.js';
export { recordRuntime } from './stop-without-kubelet.js';
