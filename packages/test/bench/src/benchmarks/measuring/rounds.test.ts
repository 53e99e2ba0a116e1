import assert from 'node:assert/strict';
import { test } from 'node:test';
import { table } from './rounds.js';

test("a results table row shows each benchmarked system's median and range, and the ratio of the medians", () => {
  const rounds = (...rates: number[]) => rates.map((rate) => ({ 'requests/s': rate }));
  assert.equal(
    table(['a', 'b'], [rounds(9_000, 1_500.4, 1_200), rounds(500, 500, 500)]),
    '| Measure | a | b | Ratio |\n| --- | --- | --- | --- |\n| requests/s | 1,500 (1,200–9,000) | 500 | 3.00 |',
  );
});

test('a table has no ratio for a figure that is missing or zero', () => {
  const rows = table(['ours', 'peer'], [[{ nodes: 5, ms: 2 }], [{ nodes: 0 }]]).split('\n');
  assert.deepEqual(rows.slice(2), ['| nodes | 5 | 0 | – |', '| ms | 2 | not measured | – |']);
});
