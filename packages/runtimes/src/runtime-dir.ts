import { join } from 'node:path';

/** Where a runtime keeps its records under a root folder. */
export function runtimeDir(rootDir: string, runtime: 'process' | 'builtin'): string {
  return join(rootDir, 'runtimes', runtime);
}
