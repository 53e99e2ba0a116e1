import assert from 'node:assert/strict';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { test } from 'node:test';
import { feature, requires, until } from '@flotilla/testing';
import { bodyGarbageBytes } from '../limits.ts';
import { countBodyGarbage } from './body-garbage.ts';

test(
  'the buffers of a long body cause a few minor collections',
  requires(feature('--expose-gc', 'gc' in globalThis)),
  async (t) => {
    const kinds: number[] = [];
    const observer = new PerformanceObserver((list) => {
      kinds.push(...list.getEntries().map((entry) => entry.toJSON().detail.kind));
    });
    t.after(() => observer.disconnect());
    const gc = t.mock.method(globalThis as { gc: NodeJS.GCFunction }, 'gc');
    countBodyGarbage(bodyGarbageBytes); // Other tests of this process have counted too.

    observer.observe({ entryTypes: ['gc'] });
    for (let i = 0; i < 250; i++) countBodyGarbage(bodyGarbageBytes / 100);
    assert.equal(gc.mock.callCount(), 3);
    await until(() => kinds.filter((kind) => kind === constants.NODE_PERFORMANCE_GC_MINOR).length >= 2);
  },
);
