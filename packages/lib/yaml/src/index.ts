export { YamlTooLargeError } from './check-counts.js';
export { type ConfigOptions, parseConfig, parseConfigDocuments, parseTextDocuments } from './config.js';
export { decodeYaml } from './decode-yaml.js';
export { parseManifestDocuments } from './manifests.js';
export { parseYaml } from './parse.js';
export { isStringInYaml12, plainValue } from './scalars.js';
export { stringifyYaml } from './stringify.js';
export { parseTrees, type YamlNode } from './tree.js';
export {
  type DroppedText,
  type DuplicateKey,
  isMergeKey,
  type ReadOptions,
  scalarValue,
  type ValuePath,
  type YamlDocument,
} from './values.js';
export { lineAt, YamlError } from './yaml-error.js';
export { decodeText, isDamagedOutsideComments } from './yaml-text.js';
