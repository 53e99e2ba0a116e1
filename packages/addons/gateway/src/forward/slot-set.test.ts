import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SlotSet } from './slot-set.ts';

test('removing an item twice does not remove the one that took its slot', () => {
  const set = new SlotSet<{ readonly name: string }>();
  const removeFirst = set.add({ name: 'first' });
  set.add({ name: 'second' });
  removeFirst();
  assert.deepEqual([set.size, set.items()], [1, [{ name: 'second' }]]);

  set.add({ name: 'third' });
  removeFirst();
  assert.deepEqual([set.size, set.items()], [2, [{ name: 'third' }, { name: 'second' }]]);
});
