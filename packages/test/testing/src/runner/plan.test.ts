import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { testEnvironment } from './environment.js';
import { type Plan, planRun, UsageError } from './plan.js';

const checkout = mkdtempSync(join(tmpdir(), 'a checkout-'));
after(() => rmSync(checkout, { recursive: true }));
const source = (name: string): string => `packages/${name}/src/a.test.ts`;
const smoke = 'packages/test/e2e/src/containers.test.ts';
for (const file of [
  ...['api', 'cli', 'store', 'api/node_modules/other'].map(source),
  smoke,
  'packages/api/dist/deleted.test.js',
]) {
  mkdirSync(dirname(join(checkout, file)), { recursive: true });
  writeFileSync(join(checkout, file), `test('covers ${file}')`);
}
const plan = (...args: readonly string[]): Plan => planRun(args, checkout, join(checkout, 'packages'));

test('each scripts/test mode selects the expected test files', () => {
  const alone = (...names: string[]) => names.map((name) => [source(name)]);
  const base = {
    checks: ['style', 'types', 'imports'],
    unit: alone('api', 'cli', 'store'),
    e2e: [[smoke]],
    onNewerNode: [],
    slow: [],
  };
  assert.deepEqual(plan(), { ...base, mode: 'default' });
  assert.deepEqual(plan('unit'), { ...base, mode: 'unit', e2e: [] });
  assert.deepEqual(plan('e2e'), { ...base, mode: 'e2e', checks: ['types'], unit: [] });
  assert.deepEqual(plan('all'), { ...base, mode: 'all', onNewerNode: [[smoke]] });
  assert.deepEqual(plan('release'), { ...base, mode: 'release', onNewerNode: [[smoke], ...alone('cli', 'store')] });
});

test('only the default run leaves out a file whose tests are all slow', (t) => {
  const slow = 'packages/api/src/slow.test.ts';
  writeFileSync(join(checkout, slow), 'const { test } = fileRequires(longRun);');
  t.after(() => rmSync(join(checkout, slow)));
  assert.deepEqual([plan().slow, plan().unit.flat().includes(slow)], [[slow], false]);
  for (const { slow: left, unit } of [plan('unit'), plan('all'), plan('api')])
    assert.deepEqual([left, unit.flat().includes(slow)], [[], true]);
});

test('paths are relative to the working directory, and each must select a test', () => {
  assert.deepEqual(plan('api', 'api/src/a.test.ts', './cli').unit.flat(), ['api', 'cli'].map(source));
  for (const arg of ['unti', '--fast', 'api/dist']) assert.throws(() => plan('api', arg), UsageError);
});

test('types are checked for several files, but not for one file, a title or a watch', () => {
  assert.deepEqual(plan('api', 'cli').checks, ['types']);
  assert.deepEqual(plan('api/src/a.test.ts').checks, []);
  for (const flags of [{ title: 'covers' }, { watch: true }]) assert.deepEqual(planRun([], checkout, checkout, flags).checks, []);
});

test('a title selects the files that contain it, and a computed title needs a path', () => {
  const files = (title: string, ...args: string[]) => planRun(args, checkout, checkout, { title }).unit.flat();
  assert.deepEqual(files('covers packages/cli'), [source('cli')]);
  assert.deepEqual(files('computed', 'packages/api'), [source('api')]);
  assert.throws(() => files('computed'), /add the file's path/);
});

test('the shards of a run partition its files and its checks', () => {
  const contents = ({ checks, unit, e2e, onNewerNode }: Plan) => [
    ...checks,
    ...[...unit, ...e2e].flat(),
    ...onNewerNode.flat().map((file) => `${file} on a newer Node.js`),
  ];
  for (const mode of ['all', 'release'])
    for (let count = 1; count <= 5; count++) {
      const shards = Array.from({ length: count }, (_, at) =>
        planRun([mode], checkout, checkout, { shard: `${at + 1}/${count}` }),
      );
      assert.deepEqual(shards.flatMap(contents).sort(), contents(plan(mode)).sort(), `${mode} in ${count} shards`);
    }
});

test('a shard that is malformed or has no file is an error', () => {
  for (const shard of ['', '2', '0/4', '5/4', '1/0', '1/2/3', '9/9'])
    assert.throws(() => planRun(['all'], checkout, checkout, { shard }), UsageError, shard);
});

test("tests do not see the user's cluster, Docker engine or proxy", () => {
  const given = { KUBECONFIG: 'a', ETCDCTL_KEY: 'b', FLOTILLA_STATE_DIR: 'c', DOCKER_HOST: 'd', https_proxy: 'e', SEED: '1' };
  assert.deepEqual(
    Object.keys(given).filter((name) => name in testEnvironment(given, 'unit')),
    ['SEED'],
  );
});

test('only the default run skips slow tests, and only "all" and "release" may change the system', () => {
  const modesWith = (name: string): string[] =>
    (['default', 'unit', 'e2e', 'all', 'release', 'paths'] as const).filter((mode) => name in testEnvironment({}, mode));
  assert.deepEqual(modesWith('FLOTILLA_TEST_QUICK'), ['default']);
  assert.deepEqual(modesWith('FLOTILLA_TEST_SYSTEM_CHANGES'), ['all', 'release']);
  assert.deepEqual(modesWith('FLOTILLA_TEST_SKIP_RELEASE'), ['all']);
});
