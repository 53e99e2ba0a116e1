/** Deeper nesting is rejected, so that recursion cannot exhaust the stack. */
export const depthMax = 512;
/**
 * Limits on the parts of one text, because each takes up to 200 bytes of memory however short it is. Manifests
 * have about one line and one node per 40 bytes.
 */
export const linesMax = 2_000_000;
export const nodesMax = 2_000_000;
export const documentsMax = 100_000;
/** Alias expansion may add this many bytes (the request size limit) plus the length of the input. */
export const aliasBytesMax = 3 * 1024 * 1024;
/**
 * The bytes that each YAML node counts towards the alias expansion limit, in addition to its text. This
 * allows about 400,000 aliased nodes, as in Kubernetes.
 */
export const nodeBytes = 8;
