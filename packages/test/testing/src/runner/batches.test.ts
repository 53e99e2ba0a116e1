import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formBatches, isSlow } from './batches.js';

const file = (path: string, source = '') => ({ path: `packages/${path}.test.ts`, source });
const names = (files: readonly ReturnType<typeof file>[]) =>
  formBatches(files).map((batch) => batch.map((path) => /(\w+)\.test\.ts$/.exec(path)?.[1]).join(' '));

test('unit tests share a process with others of their package', () => {
  assert.deepEqual(names([file('lib/api/src/a'), file('lib/cel/src/b'), file('lib/api/src/c')]), ['a c', 'b']);
});

test("a large package's test files are split into even batches, with none omitted", () => {
  const files = Array.from({ length: 98 }, (_, index) => file(`api/src/f${index}`));
  const batches = formBatches(files);
  assert.deepEqual(
    batches.map(({ length }) => length),
    [33, 33, 32],
  );
  assert.deepEqual(
    batches.flat(),
    files.map(({ path }) => path),
  );
});

for (const source of [
  "import { isolatedNetwork } from '@flotilla/testing';",
  "process.env['A'] = 'b';",
  'process.chdir(directory);',
  'const ids = await subordinateIds();',
  '// Needs its own process: it replaces a global.',
]) {
  test(`a file runs alone if it contains: ${source}`, () => {
    assert.deepEqual(names([file('api/src/a'), file('api/src/b', source), file('api/src/c')]), ['a c', 'b']);
  });
}

test('end-to-end files share a process only if they share a cluster', () => {
  const shared = (name: string) => `fileRequires(longRun); useSharedCluster('${name}', 'ns')`;
  const files = [shared('one'), '', shared('one'), shared('three'), ''].map((source, index) =>
    file(`test/e2e/src/f${index}`, source),
  );
  assert.deepEqual(names(files), ['f0 f2', 'f1', 'f3', 'f4']);
});

test('a file is slow if all of its tests require a later tier', () => {
  const slow = (source: string) => isSlow(file('api/src/a', source));
  assert.ok(slow('const { after, test } = fileRequires(\n  rootUser,\n  releaseRun,\n);'));
  assert.ok(slow("const test = testEngine('runc', longRun);"));
  assert.ok(!slow("const { test } = fileRequires(rootUser);\ntest('one', requires(longRun), () => {});"));
  assert.ok(!slow("describe('some', () => {\n  const { test } = fileRequires(longRun);\n});"));
});

test('the files that use Compose share a process, which starts first', () => {
  const source = "import { systemChanges } from '@flotilla/testing'; useComposeProject();";
  const files = [file('test/e2e/src/up'), file('test/e2e/src/compose', source), file('test/e2e/src/other', source)];
  assert.deepEqual(names(files), ['compose other', 'up']);
});

test('a long-running test file is scheduled first', () => {
  assert.deepEqual(names([file('store/src/a'), file('store/src/b'), file('store/src/simulation')]), ['simulation', 'a b']);
});

test('a package whose tests mostly wait starts before a larger one', () => {
  const paths = ['api/src/a', 'api/src/b', 'api/src/c', 'proxy/src/d', 'proxy/src/e'];
  assert.deepEqual(names(paths.map((path) => file(path))), ['d e', 'a b c']);
});
