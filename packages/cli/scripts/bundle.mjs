// Bundles the sources into bundle/: the executable and every daemon, each in a few large files. Loading a
// thousand small ones costs Node.js half a second of CPU time (ADR 10).
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { buildPage } from '../../addons/dashboard/scripts/build-page.mjs';
// This import also writes the API's generated sources.
import { clientNode } from '../../lib/api/scripts/generate.mjs';
import { licensesOf } from './licenses.mjs';
import { binaryPackages, copyBinaries } from './native-addons.mjs';
import { publishBundle } from './publish-bundle.mjs';
import { entrySources, fromSources } from './workspace.mjs';

const cli = dirname(dirname(fileURLToPath(import.meta.url)));
/** The staging directory. It is at the same depth as bundle/, so that relative paths stay valid when its files move there. */
const output = join(cli, 'bundle.next');
/** True when bundling for the container image, which omits source maps and type declarations. */
const isForImage = process.argv.includes('--for-image');

/** The executable and the daemons, by name. */
const programs = Object.entries(entrySources).flatMap(([specifier, file]) => {
  const [, name] = /^@flotilla\/(.*)\/main$/.exec(specifier) ?? [];
  return name === undefined ? [] : [[name === 'cli' ? 'main' : name, file]];
});

/** Scripts that run as separate processes, and are found through `helperProgram`. */
const helperScripts = [
  'local/shim',
  'builtin/docker-dns-program',
  'builtin/keeper',
  'builtin/pod-dialer-program',
  'builtin/oci/terminal-relay',
  'volume-access/volume-helper-program',
].map((name) => join(cli, `../node/runtimes/src/${name}.ts`));

/**
 * Returns the build information for `/version`. GIT_COMMIT supplies the commit outside a
 * repository, as in an image build.
 */
function described() {
  const git = (...words) => spawnSync('git', ['-C', cli, ...words], { encoding: 'utf8' });
  const { status, stdout } = git('rev-parse', 'HEAD');
  const gitCommit = status === 0 ? stdout.trim() : (process.env.GIT_COMMIT ?? '');
  const isClean = status !== 0 || git('status', '--porcelain', '--untracked-files=no').stdout === '';
  const treeState = isClean ? 'clean' : 'dirty';
  const gitTreeState = gitCommit === '' ? '' : treeState;
  return { gitCommit, gitTreeState, buildDate: `${new Date().toISOString().slice(0, 19)}Z` };
}

/** Fastify requires these on demand: its schema compilers, which every server replaces, and `inject()`, which is for tests. */
const unusedByFastify = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'];

/**
 * A call from one chunk to another goes through a getter, and V8 does not inline it. The ciphers of Secrets and backups
 * call a helper five times per byte, so their modules stay together.
 */
const ciphersChunk = { name: 'ciphers', test: /node_modules\/@noble\/ciphers\// };

const define = { 'globalThis.flotillaBuild': JSON.stringify(JSON.stringify(described())) };

function bundle(input, outputOptions) {
  return build({
    ...fromSources,
    input,
    platform: 'node',
    transform: { ...fromSources.transform, define },
    external: [...unusedByFastify, binaryPackages, '#test-cluster'],
    // Chunks then never import an entry point, whose name has no hash; see publish-bundle.mjs.
    preserveEntrySignatures: 'strict',
    output: {
      dir: output,
      // CommonJS loads faster, and leaves the lazy exports of Node.js' own modules unloaded.
      format: 'cjs',
      strict: true,
      dynamicImportInCjs: false,
      hashCharacters: 'hex',
      sourcemap: !isForImage,
      sourcemapExcludeSources: true,
      // V8 scans the source and keeps it in memory, at two bytes per character if any is not ASCII. So those are
      // escaped, and whitespace and comments are stripped. The license texts are in LICENSES.txt.
      charset: 'ascii',
      minify: { compress: false, mangle: false },
      comments: false,
      ...outputOptions,
    },
  });
}

rmSync(output, { recursive: true, force: true });
const testCluster = entrySources['@flotilla/test-cluster'];
const builds = await Promise.all([
  bundle({ ...Object.fromEntries(programs), testing: testCluster }, { codeSplitting: { groups: [ciphersChunk] } }),
  // Each script is bundled into a single file, because one such process runs per container.
  ...helperScripts.map((script) => bundle(script, { codeSplitting: false })),
  buildPage(fromSources),
]);
if (!isForImage) {
  const testingTypes = readFileSync(join(dirname(testCluster), 'types.ts'), 'utf8');
  writeFileSync(join(output, 'testing.d.ts'), `${testingTypes}export declare const startCluster: StartCluster;\n`);
}
const inputs = builds.flatMap((result) => result.output.flatMap(({ moduleIds = [] }) => moduleIds));
writeFileSync(join(output, 'LICENSES.txt'), licensesOf([...inputs, clientNode]));
copyBinaries(inputs, output);
chmodSync(join(output, 'main.js'), 0o755);
// The daemons' entry points are in the bundle directory; see "imports" in package.json.
const imports = { '#daemon/*': './*.js', '#test-cluster': './testing.js' };
writeFileSync(join(output, 'package.json'), JSON.stringify({ type: 'commonjs', imports }));
publishBundle(output, join(cli, 'bundle'));
// The processes fill the cache, whose entries depend on their V8 flags; see src/code-caches.ts.
if (!isForImage) mkdirSync(join(cli, 'bundle/compile-cache'), { recursive: true });
