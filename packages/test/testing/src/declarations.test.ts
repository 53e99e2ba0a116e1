// @test reads=packages

// The runner trusts the declarations. These tests find the usual omissions, which would let it skip a build or reuse a stale pass.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pathMatcher } from './runner/declaration.ts';
import { findTestFiles, type TestFile } from './runner/test-files.ts';
import { packages } from './source-files.ts';

const checkout = join(packages, '..');
const files = findTestFiles(checkout).filter(({ path }) => !path.startsWith('packages/test/testing/'));
const modules = new Map<string, { text: string; imports: string[]; namesBundle: boolean }>();

function moduleAt(path: string) {
  if (!modules.has(path)) {
    const text = existsSync(join(checkout, path)) ? readFileSync(join(checkout, path), 'utf8') : '';
    const imports = [...text.matchAll(/'(\.\.?\/[^']+)\.ts'/g)].map(([, name]) => join(dirname(path), `${name}.ts`));
    // The product only prints the script's name, in its advice.
    const runsScript = /\.test\.ts$|\/test(ing)?\//.test(path) && text.includes('scripts/flotilla');
    modules.set(path, { text, imports, namesBundle: runsScript || /\bflotilla(Bundle|Command)\b|\/bundle\b/.test(text) });
  }
  return modules.get(path)!;
}

/** The file and the modules of its package that it imports, directly or not. */
function reachedBy({ path }: TestFile) {
  const reached = new Set([path]);
  for (const next of reached) for (const imported of moduleAt(next).imports) reached.add(imported);
  return [...reached];
}

function assertNoFile(isWrong: (file: TestFile, text: string) => boolean) {
  const wrong = files.filter((file) => isWrong(file, moduleAt(file.path).text)).map(({ path }) => path);
  assert.deepEqual(wrong, []);
}

test('a file that may run the bundle declares "bundle"', () =>
  assertNoFile((file) => !file.bundle && reachedBy(file).some((path) => moduleAt(path).namesBundle)));

test('a file that starts a cluster declares "cluster"', () =>
  assertNoFile(
    ({ cluster }, text) =>
      cluster === 'none' && /\b(namespaceHosts|machineHosts|composeHosts|systemdHosts|sharedCluster)\b/.test(text),
  ));

test('a file that uses a shared cluster declares its process', () =>
  assertNoFile(({ process }, text) => {
    const shape = /\buseSharedCluster\(\s*'([^']+)'/.exec(text)?.[1];
    return shape !== undefined && process !== shape.replaceAll(' ', '-');
  }));

test('a file that changes its process or its network declares "process=own"', () => {
  const changes = /\b(isolatedNetwork|systemChanges)\b|\bprocess\.(chdir|umask|set[a-z]*[ug]id)\(|\bprocess\.env\[[^\]]+\] = /;
  assertNoFile(({ process }, text) => process === 'package' && changes.test(text));
});

test('a file whose tests all belong to a later tier declares "tier" instead of requiring it', () =>
  assertNoFile((_, text) => /^const [^=]+= fileRequires\([^;]*\b(longRun|releaseRun)\b/m.test(text)));

test('an end-to-end file declares each page that it runs with "reads"', () => {
  const undeclared = files
    .filter(({ path }) => path.startsWith('packages/test/e2e/'))
    .flatMap((file) => {
      const sources = reachedBy(file).filter((path) => !path.endsWith('/harness/readme.ts'));
      const text = sources.map((path) => moduleAt(path).text).join('\n');
      const named = [...text.matchAll(/['`]((?:packages\/\S*|README)\.md)['`]/g)].map(([, page = '']) => page);
      return [...new Set([...named, ...(text.includes('readmeCurl') ? ['README.md'] : [])])]
        .filter((page) => !file.reads.some((pattern) => pathMatcher(pattern)(page)))
        .map((page) => `${file.path} reads ${page}`);
    });
  assert.deepEqual(undeclared, []);
});

test('the smoke tests for other versions of Node.js include a cluster, and all run in "scripts/test all"', () => {
  assert.ok(files.some(({ smoke, cluster }) => smoke && cluster !== 'none'));
  assertNoFile(({ smoke, tier }) => smoke && tier === 'release');
});
