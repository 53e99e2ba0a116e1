import assert from 'node:assert/strict';
import { test } from 'node:test';
import { spread, timeRange } from './chart-layout.ts';

test('a chart spans its data, and at least ten minutes', () => {
  const minutesFor = (first: number) => {
    const { fromMs, toMs } = timeRange((100 - first) * 60_000, 100.5 * 60_000);
    return (toMs - fromMs) / 60_000;
  };
  assert.deepEqual([0, 7, 20, 60].map(minutesFor), [10, 10, 24, 64]);
});

test('labels move only as far as they must, and stay within the chart', () => {
  assert.deepEqual(spread([10, 11, 100, 258, 259, 260], 20, 260), [10, 30, 100, 220, 240, 260]);
});
