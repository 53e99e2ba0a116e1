import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ManualClock } from '@flotilla/base';
import { StateDir } from '@flotilla/cluster';
import type { ProcessStatus } from '../supervisor.js';
import { ProgressDeadline, processCause } from './startup.js';

test('progress extends a deadline up to its maximum, but not a fixed deadline', () => {
  const clock = new ManualClock();
  const deadlines = [new ProgressDeadline(clock, 100, 1_000), new ProgressDeadline(clock, 100, 100)];
  const expiredAfter = (steps: number) => {
    for (let step = 0; step < steps; step++) {
      clock.advance(90);
      for (const deadline of deadlines) deadline.reached(String(clock.monotonicMs()));
    }
    return deadlines.map(({ hasExpired }) => hasExpired);
  };
  assert.deepEqual(expiredAfter(11), [false, true]);
  assert.deepEqual(expiredAfter(1), [true, true]);
});

test('processCause quotes the last logged problem of a restarting process, or else of the first unhealthy one', () => {
  const state = new StateDir(mkdtempSync(join(tmpdir(), 'flotilla-startup-')));
  mkdirSync(state.logs);
  const log = [
    { level: 'error', msg: 'cannot write', err: { message: 'ENOSPC\nagain' } },
    null,
    { level: 'info', msg: 'retrying' },
  ];
  writeFileSync(join(state.logs, 'store.log'), `${log.map((record) => JSON.stringify(record)).join('\n')}\n{"cut`);
  const status = (name: string, healthy: boolean, restarts = 0) => ({ name, healthy, restarts }) as ProcessStatus;
  const store = status('store', false);
  assert.equal(processCause(state, [status('dns', true, 3)]), undefined);
  assert.equal(processCause(state, [store, status('apiserver', false)]), 'store is not healthy: cannot write: ENOSPC again');
  assert.equal(
    processCause(state, [store, status('proxy', false, 2)]),
    'proxy keeps exiting (2 restarts), and has logged no error',
  );
});
