export { type ChoiceFlags, parseChoices } from './compose/choices.js';
export {
  type Facts as ComposeFacts,
  type HostFile,
  type HostPath,
  type ImageFacts,
  imageAnnotation,
  type Memory as ComposeMemory,
} from './compose/facts.js';
export { imageNameOf, type Project, parseProject } from './compose/model.js';
export { mountedBytesMax, mountedFilesMax } from './compose/mounts.js';
export { toLabel } from './compose/names.js';
export type { Problem } from './compose/report.js';
export { type DataCopy, isWithin } from './compose/storage.js';
export { memoryKey, memoryName, translate } from './compose/translate.js';
export type { ImageHistory, ImagePlan, ImageRequest, ImageSources } from './images.js';
export { parseEnvFile } from './input/env-file.js';
export { type ListedRelease, listReleases } from './list-releases.js';
export { podSpecOf } from './objects.js';
export type { EnvSecret, Input } from './plan/targets.js';
export { checkApplicationName, toApplicationName } from './record/application.js';
export { noRecordText } from './record/find-application.js';
export { History } from './record/history.js';
export { type ReleaseOptions, release } from './release.js';
export { removeApplication } from './remove-application.js';
export { restart } from './restart.js';
export { rollBack } from './rollback.js';
export type { SessionOptions } from './run/with-session.js';
export { parseAssignments } from './set/assignments.js';
export { setValues } from './set/set-values.js';
