/**
 * glibc settings for every process, so that freed memory returns to the OS after a burst of load. By default, glibc raises both
 * thresholds to the largest allocation it has seen, up to 64 MB.
 */
export const mallocSettings = {
  MALLOC_MMAP_THRESHOLD_: '131072',
  MALLOC_TRIM_THRESHOLD_: '131072',
} as const;

/** Lets an idle process collect its garbage; see `collectWhenQuiet`. */
const exposeGc = '--expose-gc';

/**
 * undici's HTTP parser is one large WebAssembly function, which V8 would optimize during the first response: 0.1 s of CPU
 * time and 9 MiB. With this budget, only a process that parses thousands of responses pays for that.
 */
const lateWasmTiering = '--wasm-tiering-budget=2000000000';

/** The flags of a process that is mostly idle. */
const idleFlags = [
  exposeGc,
  // A small young generation halves the memory that is retained after load.
  '--max-semi-space-size=2',
  lateWasmTiering,
];

/** These components carry the cluster's load, so they get a larger, faster young generation. */
const busyFlags: Readonly<Record<string, readonly string[]>> = {
  apiserver: [exposeGc],
  // V8 counts request buffers towards the heap limit. Unless the heap may grow to three times its live size, full collections
  // take a quarter of the CPU time under a load of puts.
  store: [exposeGc, '--heap-growing-percent=200'],
  // Each minor collection copies the requests in flight, and large responses cause full collections as the store's puts do.
  // A larger young generation is no faster. `collectWhenQuiet` shrinks the heap after a load.
  gateway: [exposeGc, '--max-semi-space-size=8', '--heap-growing-percent=200', lateWasmTiering],
};

/** The flags that Node.js documents. Any release of V8 may drop one of the others, and Node.js then fails to start. */
const documentedFlag = /^--(expose-gc|max-semi-space-size)\b/;
/** The newest Node.js that is known to have all the flags. */
const testedMajor = 26;

/** The V8 flags of a component, or of the supervisor. */
export function nodeFlags(component?: string, nodeVersion = process.versions.node): readonly string[] {
  const isTested = Number.parseInt(nodeVersion, 10) <= testedMajor;
  return (busyFlags[component ?? ''] ?? idleFlags).filter((flag) => isTested || documentedFlag.test(flag));
}

/** Adds `nodeFlags` to a Node.js command. */
export function withNodeFlags([program = '', ...rest]: readonly string[], component?: string): readonly string[] {
  return [program, ...(program === process.execPath ? nodeFlags(component) : []), ...rest];
}
