import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { backupAnnotations } from '@flotilla/api';
import { ManualClock } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { StateDir } from '@flotilla/cluster';
import { printClusterLines } from './cluster-lines.ts';

async function printed(t: TestContext, client: object, clock: ManualClock) {
  const lines = { stdout: [] as string[], stderr: [] as string[] };
  t.mock.method(console, 'log', (line: string) => lines.stdout.push(line));
  t.mock.method(console, 'error', (line: string) => lines.stderr.push(line));
  await printClusterLines(new StateDir('/nonexistent'), async () => client as ApiClient, clock);
  return lines;
}

test('the state of the backups goes to standard output', async (t) => {
  const clock = new ManualClock();
  const annotations = { [backupAnnotations.host]: 'vm1', [backupAnnotations.runningOn]: 'vm2' };
  const list = async (options?: { readonly labelSelector?: string }) => ({
    items: options?.labelSelector?.includes('backup') ? [{ metadata: { name: 'backup', annotations } }] : [],
  });
  const client = { clock, close() {}, request: async () => ({ items: [] }), resource: () => ({ list }) };

  const { stdout } = await printed(t, client, clock);
  assert.deepEqual(stdout, ['\nBackup schedule of vm1\n  Last backup: none\n  Next backup: running on vm2']);
});

test('a request that the time limit ends is reported as late, and not by the error of the closed client', async (t) => {
  const clock = new ManualClock();
  let close = () => {};
  const stuck = new Promise((_, reject) => {
    close = () => reject(new Error('The client is destroyed'));
  });
  const client = { clock, close, request: async () => ({ items: [] }), resource: () => ({ list: () => stuck }) };

  const lines = printed(t, client, clock);
  await setImmediate();
  await clock.advance(10_000);
  assert.deepEqual((await lines).stderr, ['\nThe backup schedules were not checked: the API did not respond within 10 s']);
});
