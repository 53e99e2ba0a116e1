import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { statusErrors } from '@flotilla/api';
import type { StateDir } from '@flotilla/cluster';
import { ControlClient } from '@flotilla/supervisor';
import type { Finding, Report } from '@flotilla/why';
import { withMachineState } from './machine-state.ts';

const local = { load: () => ({ specs: [{ name: 'store-1' }] }) } as unknown as StateDir;
const refused = () => Promise.reject(new Error('connect ECONNREFUSED'));
const starting = { name: 'apiserver-1', isStarting: true, restarts: 0 };

/** @param processes undefined if no supervisor runs */
function supervise(t: TestContext, processes: readonly object[] | undefined, problems: readonly object[] = []): void {
  t.mock.method(ControlClient.prototype, 'supervisor', async () => processes && {});
  t.mock.method(ControlClient.prototype, 'processes', async () => processes);
  t.mock.method(ControlClient.prototype, 'problems', async () => problems);
}

test('a stopped cluster is the cause, with the command that starts it', async (t) => {
  supervise(t, undefined);
  const { findings, checkedNothing } = await withMachineState(local, ' --name b', refused);
  assert.deepEqual([findings[0]?.cause, findings[0]?.fix.command], ['The cluster is not running', 'flotilla up --name b']);
  assert.equal(checkedNothing, true);
});

test('a start explains a failure of the API, and qualifies the findings', async (t) => {
  supervise(t, [starting]);
  assert.match((await withMachineState(local, '', refused)).findings[0]?.cause ?? '', /still starting .*apiserver-1/);

  const report: Report = { summary: '1 problem found.', findings: [{} as Finding], skipped: [] };
  assert.match((await withMachineState(local, '', async () => report)).summary, /^1 problem found\. .* still starting/);
  await assert.rejects(
    withMachineState(local, '', () => Promise.reject(statusErrors.notFoundPath())),
    /not find/,
  );
});

test('a process that fails is not said to be starting', async (t) => {
  supervise(t, [starting, { ...starting, name: 'store-1', restarts: 3 }], [{ clause: 'apiserver-1 fails its health check' }]);
  await assert.rejects(withMachineState(local, '', refused), /ECONNREFUSED/);
});
