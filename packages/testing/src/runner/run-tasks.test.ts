import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { runTasks } from './run-tasks.js';

test('light tasks run beside a bounded number of heavy ones, and then on every worker', async () => {
  const running = { heavy: 0, light: 0 };
  const seen = new Set<string>();
  const tasks = (kind: 'heavy' | 'light', length: number) =>
    Array.from({ length }, (_, i) => async () => {
      running[kind]++;
      await setImmediate();
      seen.add(`${running.heavy}+${running.light}`);
      running[kind]--;
      return `${kind}${i}`;
    });
  const results = await runTasks({ heavy: tasks('heavy', 4), light: tasks('light', 9) }, 2, new AbortController().signal);
  assert.equal(new Set(results).size, 13);
  assert.ok(seen.has('2+1') && seen.has('0+3') && !seen.has('3+0'), [...seen].join());
});

test('no task starts after an interruption', async () => {
  const interruption = new AbortController();
  const interrupt = async () => interruption.abort();
  assert.equal((await runTasks({ heavy: [interrupt, interrupt], light: [interrupt] }, 1, interruption.signal)).length, 1);
});
