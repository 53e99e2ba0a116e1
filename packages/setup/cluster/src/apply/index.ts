export { ComposeFileError } from '../addons/read-manifests.js';
export { type AppliedObject, type ApplyOptions, applyTarget } from './apply-target.js';
export { lastAppliedAnnotation } from './last-applied.js';
export { type FileSelection, type Manifest, manifestFiles, readManifestFiles } from './manifest-files.js';
export { type NamespaceSelection, type Target, targetOf } from './target.js';
