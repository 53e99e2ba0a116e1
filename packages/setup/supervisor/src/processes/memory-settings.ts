/**
 * glibc settings for every process, so that freed memory returns to the OS after a burst of load. By default, glibc raises both
 * thresholds to the largest allocation it has seen, up to 64 MB.
 */
export const mallocSettings = {
  MALLOC_MMAP_THRESHOLD_: '131072',
  MALLOC_TRIM_THRESHOLD_: '131072',
} as const;

/**
 * Adds a flag to a Node.js command that shrinks V8's young generation, which halves the memory retained after
 * load. Use it only for processes that the extra garbage collections do not slow down.
 */
export function collectingEarly([program = '', ...rest]: readonly string[]): readonly string[] {
  return program === process.execPath ? [program, '--max-semi-space-size=2', ...rest] : [program, ...rest];
}
