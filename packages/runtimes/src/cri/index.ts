export { rememberPods } from './left-pods.js';
export { CriNodeImages } from './node-images.js';
export { openCri } from './open-cri.js';
