// @test bundle

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { checkoutRoot } from '@flotilla/cluster';

/** A checkout that has only the scripts. */
function setUp(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'flotilla scripts é-'));
  t.after(() => rmSync(root, { recursive: true }));
  cpSync(join(checkoutRoot, 'scripts'), join(root, 'scripts'), { recursive: true });
  const install = (path: string, script: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  };
  const env = { PATH: `${root}/bin:${process.env['PATH']}` };
  return {
    root,
    install,
    run: (script: string, ...args: string[]) => spawnSync(join(root, 'scripts', script), args, { env, encoding: 'utf8' }),
  };
}

test('scripts/pnpm does not recurse when it is the pnpm on PATH', (t) => {
  const { root, install, run } = setUp(t);
  writeFileSync(join(root, 'package.json'), '{ "packageManager": "pnpm@1.2.3" }');
  install('.tools/pnpm-1.2.3/node_modules/.bin/pnpm', `echo "pinned $*"; cat "${root}/calls"`);
  // Bounds the depth, so that a regression fails this test instead of filling the process table.
  install('bin/pnpm', `echo probed >>"${root}/calls"; [ "$DEPTH" != xxx ] && DEPTH=x$DEPTH exec "${root}/scripts/pnpm" "$@"`);
  assert.equal(run('pnpm', 'install').stdout, 'pinned install\nprobed\n');
});

test('scripts/pnpm lets the pnpm on PATH neither read an answer nor download, while it checks its version', (t) => {
  const { root, install, run } = setUp(t);
  writeFileSync(join(root, 'package.json'), '{ "packageManager": "pnpm@1.2.3" }');
  install('.tools/pnpm-1.2.3/node_modules/.bin/pnpm', `cat "${root}/calls" -`);
  install('bin/pnpm', `read -r answer; echo "answer=$answer network=$COREPACK_ENABLE_NETWORK" >"${root}/calls"`);
  install('scripts/user', `echo typed | "${root}/scripts/pnpm"`);
  assert.equal(run('user').stdout, 'answer= network=0\ntyped\n');
});

test('on macOS and Windows, scripts/up points to docker compose before it builds', (t) => {
  const { install, run } = setUp(t);
  install('scripts/build', 'echo building');
  for (const system of ['Darwin', 'MINGW64_NT-10.0']) {
    install('bin/uname', `echo ${system}`);
    const { status, stdout, stderr } = run('up');
    assert.deepEqual([status, stdout], [1, '']);
    assert.match(stderr, /"docker compose up"/);
  }
});

test('scripts/build bundles again exactly when the sources differ, whatever their times', (t) => {
  const { root, install, run } = setUp(t);
  const files = ['package.json', 'tsconfig.base.json', 'pnpm-lock.yaml', 'node_modules/.modules.yaml'];
  for (const file of [...files, 'bin/node', 'packages/cli/bundle/main.js', 'packages/a.ts']) install(file, '');
  const bundles = () => run('build', 'bundle').stdout.includes('Building');
  assert.deepEqual([bundles(), bundles()], [true, false]);
  install('packages/a.ts', 'older');
  utimesSync(join(root, 'packages/a.ts'), 0, 0);
  assert.ok(bundles(), 'an older file replaced a source');
  rmSync(join(root, 'packages/a.ts'));
  assert.ok(bundles(), 'a source was deleted');
});
