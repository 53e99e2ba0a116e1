import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OwnWrites } from './own-writes.ts';

const table = 'ip flotilla-pods';
const stamped = `add rule ${table} canary return comment "boot 01ab"`;
const deleted = `delete rule ${table} canary handle 2`;

function awaitingWrite(): OwnWrites {
  const writes = new OwnWrites();
  writes.expect(table, 'boot 01ab');
  return writes;
}

test("a write's lines are covered, but not a later flush or a saved copy with the same stamp", () => {
  const writes = awaitingWrite();
  for (const line of [`add rule ${table} canary return`, deleted, stamped]) assert.equal(writes.covers(line), true, line);
  for (const line of [deleted, stamped]) assert.equal(writes.covers(line), false, line);
});

test('a write covers no other table', () => {
  for (const line of ['delete rule ip6 flotilla-pods canary handle 2', 'delete rule ip filter FORWARD handle 4'])
    assert.equal(awaitingWrite().covers(line), false, line);
});

test('a write that the monitor has missed hides no flush', () => {
  const writes = awaitingWrite();
  writes.forget();
  assert.equal(writes.covers(deleted), false);
});
