import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { seatsPerIterationMax } from '../limits.js';
import { IterationBudget } from './iteration-budget.js';

test('spreads the backlog of one FlowSchema over event loop iterations in order, without delaying other schemas', async () => {
  const budget = new IterationBudget();
  const started: number[] = [];
  const request = async (index: number) => {
    await budget.take('workloads', seatsPerIterationMax / 2);
    started.push(index);
  };
  for (let index = 0; index < 6; index++) void request(index);
  assert.equal(budget.take('leader-election', 1), undefined);
  await setImmediate();
  assert.deepEqual(started, [0, 1, 2, 3]);
  await request(6);
  assert.deepEqual(started, [0, 1, 2, 3, 4, 5, 6]);
  await setImmediate();
  assert.equal(budget.take('workloads', seatsPerIterationMax * 2), undefined);
});
