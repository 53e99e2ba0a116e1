// @test tier=all bundle

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { oldestNode } from '@flotilla/base';
import { checkoutRoot } from '@flotilla/cluster';

function runOn(version: string, program: string, ...args: string[]) {
  const pretend = `Object.defineProperty(process.versions,'node',{value:'${version}'})`;
  const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${pretend}` };
  return spawnSync(join(checkoutRoot, 'scripts', program), args, { env, encoding: 'utf8' });
}

test('commands, daemons and the build refuse an unsupported Node.js, and name the version to install', () => {
  for (const version of ['24.20.0', '26.9.0'])
    for (const [program, argument] of [
      ['flotilla', 'version'],
      ['flotilla', 'store'],
      ['build', 'bundle'],
    ] as const) {
      const { status, stderr } = runOn(version, program, argument);
      assert.equal(status, 1);
      assert.ok(stderr.includes(`needs Node.js ${oldestNode} or newer`), stderr);
    }
});

test('the oldest version that package.json allows runs, and so does the next major version', () => {
  assert.equal(JSON.parse(readFileSync(join(checkoutRoot, 'package.json'), 'utf8')).engines.node, `>=${oldestNode}`);
  for (const version of [`${oldestNode}.0`, '27.0.0']) assert.equal(runOn(version, 'flotilla', 'version').status, 0);
});
