// Builds page/bundle/ for browsers: two entry points and the static
// files. Code that only some views need, such as the YAML parser, is split into chunks that load on
// demand.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';

const page = join(dirname(dirname(fileURLToPath(import.meta.url))), 'page');
const output = join(page, 'bundle');

/**
 * @param inputOptions Rolldown's options for reading the workspace's sources
 * @returns Rolldown's result
 */
export async function buildPage(inputOptions) {
  const result = await build({
    ...inputOptions,
    transform: { ...inputOptions.transform, target: 'es2024' },
    input: [join(page, 'src/main.tsx'), join(page, 'src/terminal.ts')],
    output: { dir: output, cleanDir: true, minify: true, comments: false },
  });
  cpSync(join(page, 'static'), output, { recursive: true });
  const library = createRequire(import.meta.url).resolve('@xterm/xterm/css/xterm.css');
  writeFileSync(join(output, 'terminal-library.css'), readFileSync(library));
  return result;
}
