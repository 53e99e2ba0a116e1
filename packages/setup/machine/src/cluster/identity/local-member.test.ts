// @test bundle

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { storePeerUrl, writePrivate } from '@flotilla/cluster';
import { savedControlPlane } from '../../testing/saved-control-plane.js';
import { storeMemberOf } from './local-member.js';

/** The peers of cp1, which joined cp2, and has last seen the given members. */
function peersAfter(t: TestContext, numbers: readonly number[]): readonly string[] | undefined {
  const urlOf = (n: number) => storePeerUrl(`192.0.2.${n}`);
  const state = savedControlPlane(t, {
    member: { name: 'cp1', initialCluster: `cp2=${urlOf(2)},cp1=${urlOf(1)}`, state: 'existing' },
  });
  const members = numbers.map((n) => ({ name: `cp${n}`, peerURLs: [urlOf(n)] }));
  writePrivate(join(state.root, 'store-members', 'members.json'), JSON.stringify({ members }));
  return storeMemberOf(state.load()!)?.peerAddresses;
}

test('a machine that has left since the join is not a peer', (t) => {
  assert.deepEqual(peersAfter(t, [1, 3, 4]), ['192.0.2.3', '192.0.2.4']);
});

test('a member that has recorded no peer uses those of its join', (t) => {
  for (const recorded of [[], [1]]) assert.deepEqual(peersAfter(t, recorded), ['192.0.2.2']);
});
