import { execFileSync } from 'node:child_process';
import module from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Fills the bundle's compile cache, which `src/code-caches.ts` enables. Node.js 20 has none.
 * @param files the names of bundled modules that can be imported without starting anything
 */
export function warmCompileCache(bundle, files) {
  if (module.flushCompileCache === undefined) return;
  execFileSync(process.execPath, ['--input-type=module'], {
    input: files.map((file) => `import ${JSON.stringify(pathToFileURL(join(bundle, file)))};`).join('\n'),
    env: { ...process.env, NODE_COMPILE_CACHE: join(bundle, 'compile-cache') },
  });
}
