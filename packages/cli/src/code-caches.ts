import { statSync } from 'node:fs';
import { enableCompileCache, flushCompileCache } from 'node:module';
import { fileURLToPath } from 'node:url';

/**
 * When the cache is written: once the daemon is loaded, for the processes that start next, and again for the modules that
 * it loads on demand. Writing also releases the copy that Node.js keeps in memory.
 */
const flushDelaysMs = [0, 20_000];

/** Lets this process use the bundle's compile cache. */
export function useCodeCaches(): void {
  const directory = fileURLToPath(new URL('compile-cache', import.meta.url));
  // Only the user who built the bundle uses its cache. Under sudo, root would leave files that the next build cannot delete.
  const owner = statSync(directory, { throwIfNoEntry: false })?.uid;
  if (owner === undefined || owner !== process.getuid?.()) return;
  enableCompileCache(directory);
  for (const delayMs of flushDelaysMs) setTimeout(flushCompileCache, delayMs).unref();
}
