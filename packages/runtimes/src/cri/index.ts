export { rememberPods } from './left-pods.js';
export { openCri } from './open-cri.js';
