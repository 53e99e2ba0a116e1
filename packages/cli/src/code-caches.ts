import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The functions of `node:module` that exist since Node.js 22.10. */
interface CompileCache {
  enableCompileCache?(directory: string): unknown;
  flushCompileCache?(): void;
}

/** A daemon has loaded its modules by this time. */
const startupMs = 20_000;

/** Lets this process use precompiled code, both for Node.js' built-in modules and for the bundle. */
export function useCodeCaches(): void {
  // V8 rejects cached code if any flag differs from those it was compiled with. This one has already sized the heap.
  if (process.execArgv.some((flag) => flag.startsWith('--max-semi-space-size=')))
    process.getBuiltinModule('node:v8').setFlagsFromString('--max-semi-space-size=0');
  const { enableCompileCache, flushCompileCache } = process.getBuiltinModule('node:module') as CompileCache;
  if (enableCompileCache === undefined || flushCompileCache === undefined) return;
  const directory = fileURLToPath(new URL('compile-cache', import.meta.url));
  // Only the user who built the bundle uses its cache. Under sudo, root would leave files that the next build cannot delete.
  const owner = statSync(directory, { throwIfNoEntry: false })?.uid;
  if (owner === undefined || owner !== process.getuid?.()) return;
  enableCompileCache(directory);
  setTimeout(flushCompileCache, startupMs).unref(); // releases the copy that Node.js keeps in memory
}
