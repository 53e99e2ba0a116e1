// Bundles dist/ into bundle/: the executable and every daemon, each in a few large files. Loading a
// thousand small ones costs Node.js half a second of CPU time (ADR 10). For a dynamic import of a
// CommonJS package, such as `import('undici')`, esbuild provides only the default export.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { buildPage } from '../../addons/dashboard/scripts/build-page.mjs';
import { daemonNames } from '../dist/daemons.js';
import { lazyBuiltins } from './builtin-imports.mjs';
import { warmCompileCache } from './compile-cache.mjs';
import { directImports } from './direct-imports.mjs';
import { directLibraryImports } from './library-imports.mjs';
import { licensesOf } from './licenses.mjs';
import { copyNativeAddons, nativeAddons } from './native-addons.mjs';
import { fastObjectSpreads } from './object-spreads.mjs';
import { publishBundle } from './publish-bundle.mjs';
import { packageDir } from './workspace.mjs';

const cli = dirname(dirname(fileURLToPath(import.meta.url)));
/** The staging directory. It is at the same depth as bundle/, so that relative paths stay valid when its files move there. */
const output = join(cli, 'bundle.next');
/** True when bundling for the container image, which omits source maps and type declarations. */
const isForImage = process.argv.includes('--for-image');

/** Scripts that run as separate processes, found through `new URL('./shim.js', import.meta.url)`. */
const programs = new Set();
const programAddress = /new URL\('\.\/([\w-]+\.js)', import\.meta\.url\)/g;

/**
 * Rewrites Flotilla's modules: imports bypass package indexes, and adjacent files such as a
 * `.proto` are still found.
 */
const ownFiles = {
  name: 'own-files',
  setup({ onLoad }) {
    onLoad({ filter: /\/packages\/([\w-]+\/){1,2}dist\/.*\.js$/ }, ({ path }) => {
      const text = directImports(fastObjectSpreads(readFileSync(path, 'utf8')));
      return { contents: withOwnAddress(path, lazyBuiltins(directLibraryImports(path, text))) };
    });
  },
};

/** Rewrites `import.meta.url`, so that a bundled module keeps the URL that it has in its package. */
function withOwnAddress(path, text) {
  // The CLI's own modules need no rewrite, because they have the same directory depth in bundle/ and dist/.
  if (path.startsWith(cli) || !text.includes('import.meta.url')) return text;
  const named = [...text.matchAll(programAddress)];
  for (const [, program] of named) programs.add(join(dirname(path), program));
  // A module that refers to a helper script needs no rewrite, because that script is emitted next to the
  // bundle.
  if (named.length > 0) return text;
  return text.replaceAll('import.meta.url', `(new URL(${JSON.stringify(relative(output, path))}, import.meta.url).href)`);
}

/**
 * Returns the build information for `/version`. GIT_COMMIT supplies the commit outside a
 * repository, as in an image build.
 */
function described() {
  const git = (...words) => spawnSync('git', ['-C', cli, ...words], { encoding: 'utf8' });
  const { status, stdout } = git('rev-parse', 'HEAD');
  const gitCommit = status === 0 ? stdout.trim() : (process.env.GIT_COMMIT ?? '');
  const isClean = status !== 0 || git('status', '--porcelain', '--untracked-files=no').stdout === '';
  const gitTreeState = gitCommit === '' ? '' : isClean ? 'clean' : 'dirty';
  return { gitCommit, gitTreeState, buildDate: `${new Date().toISOString().slice(0, 19)}Z` };
}

/** Fastify requires these on demand: its schema compilers, which every server replaces, and `inject()`, which is for tests. */
const unusedByFastify = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'];

const addons = new Map();
const shared = {
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
  sourcemap: !isForImage,
  logLevel: 'warning',
  metafile: true,
  external: unusedByFastify,
  // Strip whitespace and comments, because V8 scans the source and keeps it in memory, at two bytes per
  // character if any is not ASCII. The license texts are in LICENSES.txt.
  minifyWhitespace: true,
  lineLimit: 160,
  legalComments: 'none',
  // JSON text, because for an object esbuild would add an initializer call to every module.
  define: { 'globalThis.flotillaBuild': JSON.stringify(JSON.stringify(described())) },
  // Define `require`, because bundled CommonJS packages use it to load Node.js built-ins.
  banner: { js: "import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);" },
  plugins: [ownFiles, nativeAddons(addons)],
};
rmSync(output, { recursive: true, force: true });
const [main, testing] = await Promise.all([
  build({
    ...shared,
    entryPoints: {
      main: join(cli, 'dist/main.js'),
      ...Object.fromEntries(daemonNames.map((name) => [name, join(packageDir(name), 'dist/main.js')])),
    },
    outdir: output,
    splitting: true,
    external: [...shared.external, '#test-cluster'],
  }),
  // `flotilla/testing` is built apart: as one more entry point, it would split the daemons' chunks further.
  build({
    ...shared,
    entryPoints: { testing: join(packageDir('test-cluster'), 'dist/index.js') },
    outdir: output,
    splitting: true,
    chunkNames: 'testing-[hash]',
    sourcemap: false,
  }),
]);
if (!isForImage) {
  const testingTypes = readFileSync(join(packageDir('test-cluster'), 'dist/types.d.ts'), 'utf8');
  writeFileSync(join(output, 'testing.d.ts'), `${testingTypes}export declare const startCluster: StartCluster;\n`);
}
// Each script is bundled into a single file, because one such process runs per container.
const beside = await build({ ...shared, entryPoints: [...programs], outdir: output, entryNames: '[name]' });
const inputs = [...[main, testing, beside].flatMap(({ metafile }) => Object.keys(metafile.inputs)), ...(await buildPage())];
writeFileSync(join(output, 'LICENSES.txt'), licensesOf([...inputs, ...(await copyNativeAddons(output, addons))]));
// The daemons' entry points are in the bundle directory; see "imports" in package.json.
const imports = { '#daemon/*': './*.js', '#test-cluster': './testing.js' };
writeFileSync(join(output, 'package.json'), JSON.stringify({ type: 'module', imports }));
publishBundle(output, join(cli, 'bundle'));
// Cache entries are keyed by absolute path, so they would be useless in the image.
if (!isForImage) {
  const files = Object.keys(main.metafile.outputs).map((path) => basename(path));
  warmCompileCache(
    join(cli, 'bundle'),
    files.filter((file) => file.endsWith('.js') && file !== 'main.js'),
  );
}
