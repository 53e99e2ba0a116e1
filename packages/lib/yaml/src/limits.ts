/** Deeper nesting is rejected, so that recursion cannot exhaust the stack. */
export const depthMax = 512;
/** Alias expansion may add this many bytes (the request size limit) plus the length of the input. */
export const aliasBytesMax = 3 * 1024 * 1024;
/** The cost of a node beside its text. It allows about 400,000 aliased nodes, as in Kubernetes. */
export const nodeBytes = 8;
