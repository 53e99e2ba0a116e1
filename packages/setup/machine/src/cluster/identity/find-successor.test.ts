// @test bundle

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type SavedCluster, storePeerUrl } from '@flotilla/cluster';
import { identityOf } from './find-successor.js';

test("a member of this machine's name at another address is its own only during a change of address", (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'flotilla-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'members.json');
  const host = { name: 'cp1', address: '203.0.113.1' };
  const here = { id: 'a', name: 'cp1', peerURLs: [storePeerUrl(host.address)] };
  const there = { id: 'b', name: 'cp1', peerURLs: [storePeerUrl('203.0.113.2')] };
  const args = [
    '--name=cp1',
    `--initial-advertise-peer-urls=${here.peerURLs[0]}`,
    `--data-dir=${folder}`,
    `--members-file=${file}`,
  ];
  const memberId = (members: readonly object[], move?: object) => {
    writeFileSync(file, JSON.stringify({ members }));
    const saved = { kind: 'machine', machine: { host, move }, specs: [{ component: 'store', args }] };
    return identityOf(saved as unknown as SavedCluster, host).memberId;
  };
  assert.equal(memberId([here]), 'a');
  assert.equal(memberId([there, here]), 'a');
  assert.equal(memberId([there]), undefined);
  assert.equal(memberId([there], { peers: [] }), 'b');
});
