/**
 * For glibc, in the environment of every process: what was freed goes back to the system soon, instead of staying for good after a busy
 * minute. Left to itself, glibc raises both thresholds with the largest piece it has seen, up to 64 MB.
 */
export const thriftyAllocator = {
  MALLOC_MMAP_THRESHOLD_: '131072',
  MALLOC_TRIM_THRESHOLD_: '131072',
} as const;

/** Node.js that collects young objects early: after busy times it keeps half of the memory. For processes that are no slower for it. */
export function collectingEarly([program = '', ...rest]: readonly string[]): readonly string[] {
  return program === process.execPath ? [program, '--max-semi-space-size=2', ...rest] : [program, ...rest];
}
