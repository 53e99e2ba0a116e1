import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bodyGarbageBytes } from '../limits.ts';
import { countBodyGarbage } from './body-garbage.ts';

test('the buffers of a long body cause a few minor collections', (t) => {
  const { gc } = globalThis;
  const collections: unknown[] = [];
  globalThis.gc = ((options: unknown) => void collections.push(options)) as typeof gc;
  t.after(() => {
    globalThis.gc = gc;
  });

  countBodyGarbage(bodyGarbageBytes); // Other tests of this process have counted too.
  for (let i = 0; i < 250; i++) countBodyGarbage(bodyGarbageBytes / 100);
  assert.deepEqual(collections, Array(3).fill({ type: 'minor' }));
});
