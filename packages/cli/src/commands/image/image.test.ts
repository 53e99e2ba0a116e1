// @test tier=all bundle

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { flotillaCommand } from '@flotilla/cluster';
import { pushImage, startRegistry } from '@flotilla/images/testing';
import { program, requires } from '@flotilla/testing';

test('images are pulled, listed and removed by the command line', requires(program('docker-registry')), async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'flotilla-cli-image-'));
  const registry = await startRegistry();
  t.after(async () => {
    await registry.stop();
    rmSync(dir, { recursive: true, force: true });
  });
  mkdirSync(join(dir, 'layer'));
  writeFileSync(join(dir, 'layer/file'), 'x'.repeat(12_345));
  const { id } = await pushImage(registry.url, 'app:1', { layers: [join(dir, 'layer')] });
  const name = `${registry.host}/app`;
  const flotilla = (subcommand: string, ...args: readonly string[]) => {
    const [executable, ...leading] = flotillaCommand;
    const { status, stdout, stderr } = spawnSync(executable, [...leading, 'image', subcommand, ...args], {
      env: { ...process.env, FLOTILLA_STATE_DIR: dir },
      encoding: 'utf8',
    });
    // A non-root user without subordinate IDs gets this warning, and a slow machine prints [wait] lines.
    return { status, stdout, stderr: stderr.replace(/^(Warning: .*\/etc\/subuid|\[wait\] ).*\n/gm, '') };
  };

  const titles = 'IMAGE   TAG   IMAGE ID   SIZE\n';
  assert.deepEqual(flotilla('list'), { status: 0, stdout: titles, stderr: '' });
  const pulled = flotilla('pull', `${name}:1`);
  assert.deepEqual([pulled.status, pulled.stdout], [0, `Image is up to date for ${id}\n`]);
  assert.match(pulled.stderr, /^Downloading layer [\da-f]{12} \([\d.]+k?B\)\n$/);
  const [header, row] = flotilla('list')
    .stdout.split('\n')
    .map((line) => line.split(/ {2,}/));
  assert.deepEqual(header, ['IMAGE', 'TAG', 'IMAGE ID', 'SIZE']);
  assert.deepEqual(row, [name, '1', id.slice(7, 20), '12.3kB']);
  assert.equal(flotilla('list', '-q').stdout, `${id}\n`);
  assert.equal(flotilla('list', '--image-dir', join(dir, 'data/images'), '-q').stdout, `${id}\n`);
  assert.equal(JSON.parse(flotilla('list', '-o', 'json').stdout).images[0].size, '12345');

  const missing = flotilla('pull', `${name}:2`);
  assert.equal(missing.status, 1);
  assert.match(missing.stderr, /^Error: failed to pull and unpack image .*: not found\n$/);
  assert.deepEqual(flotilla('remove', 'nope'), { status: 1, stdout: '', stderr: 'Error: no such image nope\n' });
  assert.match(flotilla('remove', `${name}:1`).stdout, new RegExp(`Deleted: ${id}\n$`));
  assert.equal(flotilla('list').stdout, titles);
});
