export { encodeOpenApiV2, encodeOpenApiV2Steps } from './gnostic.js';
export { type ExtensionOpenApiV2, mergeOpenApiV2 } from './merge-v2.js';
export type { DocumentedResource } from './operation-types.js';
export { apiPath } from './operations.js';
export { openApiV2, openApiV2Steps } from './v2.js';
export { type ApiInfo, openApiV3, openApiV3Roots, openApiV3RootsSteps, openApiV3Steps } from './v3.js';
