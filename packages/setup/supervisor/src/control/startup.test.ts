// @test bundle

import assert from 'node:assert/strict';
import fs, { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { StateDir } from '@flotilla/cluster';
import { mockBuiltin } from '@flotilla/testing';
import type { ProcessStatus } from '../supervisor.ts';
import { processCause, processMilestones, startupFailure } from './startup.ts';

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

test('an import that keeps failing beside a healthy store ends the wait with its error', () => {
  const state = new StateDir(mkdtempSync(join(tmpdir(), 'flotilla-startup-')));
  const processes = (change: object, healthy = true) =>
    [
      { component: 'store', healthy, restarts: 0 },
      { component: 'apiserver', restarts: 0, restore: { task: 'import-store', failures: 3, error: 'no space', ...change } },
    ] as never;
  assert.equal(startupFailure(state, processes({}), 4), 'the restore failed: no space');
  assert.equal(processCause(state, processes({ task: 'review-restore' })), 'the restore failed: no space');
  assert.equal(startupFailure(state, processes({}, false), 4), undefined);
  for (const change of [{ failures: 2 }, { error: undefined }, { task: 'review-restore' }])
    assert.equal(startupFailure(state, processes(change), 4), undefined);
});

test('a healthy process makes progress while it waits for a CPU, but not while it only runs', (t) => {
  let schedstat = '';
  mockBuiltin(t, fs, 'readFileSync', () => schedstat);
  const milestoneAfter = (runningSeconds: number, waitingSeconds: number) => {
    schedstat = `${runningSeconds * 1e9} ${waitingSeconds * 1e9} 1`;
    return processMilestones([{ name: 'scheduler', healthy: true, pid: 1 } as ProcessStatus]).join();
  };
  assert.equal(milestoneAfter(60, 1), milestoneAfter(1, 1));
  assert.notEqual(milestoneAfter(1, 6), milestoneAfter(1, 1));
});
