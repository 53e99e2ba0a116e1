import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'));
const hasManifest = (directory) => existsSync(join(directory, 'package.json'));

function subdirectories(directory) {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(directory, name));
}

/** Each package's `directory` and the fields of its package.json. */
export const workspace = subdirectories(join(root, 'packages'))
  .flatMap((directory) => (hasManifest(directory) ? [directory] : subdirectories(directory).filter(hasManifest)))
  .map((directory) => ({ ...readJson(join(directory, 'package.json')), directory }));

/** Maps each entry point of a package, such as `@flotilla/http/server`, to its source file. */
export const entrySources = Object.fromEntries(
  workspace.flatMap(({ name, exports = {}, directory }) =>
    Object.entries(exports).map(([subpath, target]) => [
      name + subpath.slice(1),
      join(directory, target.default.replace(/^\.\/dist\/(.*)\.js$/, 'src/$1.ts')),
    ]),
  ),
);

/** How sources become JavaScript, in the bundles and in `dist/` alike. The options for TypeScript and JSX match the tsconfig files. */
export const transform = {
  target: 'node26',
  typescript: { onlyRemoveTypeImports: true },
  jsx: { runtime: 'automatic', importSource: 'preact' },
};

/** Rolldown's options for bundling the sources. Node.js itself resolves the workspace's packages to their `dist/`. */
export const fromSources = {
  tsconfig: false,
  transform,
  resolve: {
    alias: Object.fromEntries(Object.entries(entrySources).map(([specifier, file]) => [`${specifier}$`, file])),
    extensionAlias: { '.js': ['.ts', '.tsx', '.js'] },
  },
  checks: { ineffectiveChunkOptimization: false, pluginTimings: false },
};
