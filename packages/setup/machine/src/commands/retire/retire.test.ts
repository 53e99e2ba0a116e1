// @test bundle

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreMembers } from '../../cluster/store-members.js';
import { savedControlPlane } from '../../testing/saved-control-plane.js';
import { memberAccess } from './retire.js';

test('a member whose machine never started it can be retired by its address', async (t) => {
  const state = savedControlPlane(t);
  t.mock.method(StoreMembers.prototype, 'check', async () => {});
  t.mock.method(StoreMembers.prototype, 'identified', async () => [
    { id: 'a', name: 'cp1', address: '192.0.2.1' },
    { id: 'b', name: '', address: '192.0.2.2' },
  ]);
  const names = async (leaving: string) => (await memberAccess(state, leaving).members()).map(({ name }) => name);
  assert.deepEqual(await names('192.0.2.2'), ['cp1', '192.0.2.2']);
  assert.deepEqual(await names('192.0.2.1'), ['cp1']);
});
