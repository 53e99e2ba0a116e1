export type { ImageHistory, ImagePlan, ImageRequest, ImageSources } from './images.js';
export { parseEnvFile } from './input/env-file.js';
export { podSpecOf } from './objects.js';
export type { EnvSecret, Input } from './plan/targets.js';
export { release } from './release.js';
export type { SessionOptions } from './run/with-session.js';
export { restart, rollBack } from './single-workloads.js';
