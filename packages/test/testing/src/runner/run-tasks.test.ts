import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { runTasks } from './run-tasks.js';

test('runTasks limits concurrent cluster (heavy) tasks, and runs light tasks alongside them and then on every worker', async () => {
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
  assert.ok(seen.has('2+1') && seen.has('0+4') && !seen.has('1+3') && !seen.has('3+0'), [...seen].join());
});

test('no task starts after an interruption', async () => {
  const interruption = new AbortController();
  const interrupt = async () => interruption.abort();
  assert.equal((await runTasks({ heavy: [interrupt, interrupt], light: [interrupt] }, 1, interruption.signal)).length, 1);
});

test('a second large-cluster task starts only when no other task is waiting', async () => {
  const started: string[] = [];
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const task = (name: string) => async () => {
    started.push(name);
    if (name === 'large 1') await released;
    if (name === 'large 2') release();
  };
  const tasks = { large: ['large 1', 'large 2'].map(task), heavy: ['heavy 1', 'heavy 2'].map(task), light: ['light'].map(task) };
  await runTasks(tasks, 2, new AbortController().signal);
  assert.deepEqual(started, ['large 1', 'heavy 1', 'light', 'heavy 2', 'large 2']);
});

test('nothing runs beside an exclusive task', async () => {
  const events: string[] = [];
  const task = (name: string) => async () => {
    events.push(`${name} starts`);
    await setImmediate();
    events.push(`${name} ends`);
  };
  const tasks = { exclusive: ['a', 'b'].map(task), large: [task('large')], light: [task('light')] };
  assert.equal((await runTasks(tasks, 2, new AbortController().signal)).length, 4);
  assert.deepEqual(events.slice(0, 4), ['a starts', 'a ends', 'b starts', 'b ends']);
});
