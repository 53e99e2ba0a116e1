// @test process=browser-globals

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestFirst } from './change-order.ts';

test('changes are in the order of their revisions, and those without one in the order of their times', () => {
  const expected = [
    { atMs: 9_000 },
    { revision: 4, atMs: 7_000 },
    { revision: 3, atMs: 7_500 },
    { atMs: 6_000 },
    { revision: 2 },
    { revision: 1, atMs: 5_000 },
    {},
  ].map((change) => ({ change }));
  for (const lines of [expected, expected.toReversed()]) assert.deepEqual(newestFirst(lines), expected);
});
