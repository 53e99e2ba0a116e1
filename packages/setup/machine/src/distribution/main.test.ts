// @test tier=all reads=package.json

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkoutRoot } from '@flotilla/cluster';

test('dist refuses conflicting flags before it builds the bundle', () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'flotilla-dist-'));
  symlinkSync(join(checkoutRoot, 'packages'), join(root.path, 'packages'));
  mkdirSync(join(root.path, 'scripts'));
  writeFileSync(join(root.path, 'scripts/build'), '#!/bin/sh\necho "build $*"\n', { mode: 0o755 });
  const { dist } = JSON.parse(readFileSync(join(checkoutRoot, 'package.json'), 'utf8')).scripts;

  const result = spawnSync('sh', ['-c', `${dist} --node node --arch amd64`], { cwd: root.path, encoding: 'utf8' });
  assert.match(result.stderr, /--node .* cannot be used with .*--arch/);
  assert.deepEqual([result.status, result.stdout], [1, 'build sources\n']);
});
