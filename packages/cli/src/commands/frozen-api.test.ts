// @test tier=all bundle

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { flotillaCommand } from '@flotilla/cluster';

/** Runs the commands against an API that answers only what `listener` does, and expects each to give up and name it. */
async function assertGivesUp(t: TestContext, commands: readonly string[], listener: RequestListener): Promise<void> {
  const frozen = createServer(listener);
  await once(frozen.listen(0, '127.0.0.1'), 'listening');
  const server = `http://127.0.0.1:${(frozen.address() as AddressInfo).port}`;
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-frozen-'));
  t.after(() => {
    frozen.close().closeAllConnections();
    rmSync(cwd, { recursive: true });
  });
  const kubeconfig = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'c' } }],
    users: [{ name: 'c', user: {} }],
    clusters: [{ name: 'c', cluster: { server } }],
  };
  writeFileSync(join(cwd, 'kubeconfig'), JSON.stringify(kubeconfig));
  const items = ['a', 'b', 'c'].map((name) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }));
  writeFileSync(join(cwd, 'app.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));

  const [executable, ...leading] = flotillaCommand;
  await Promise.all(
    commands.map((command) => {
      const args = [...leading, ...command.split(' '), '--kubeconfig=kubeconfig', '--timeout=1s'];
      const stderr = new RegExp(`^Error: ${server}: the API did not respond within 7s;`, 'm');
      return assert.rejects(promisify(execFile)(executable, args, { cwd }), { code: 1, stderr }, command);
    }),
  );
}

test('--timeout ends a command whose API accepts connections and never responds, and names the API', (t) =>
  assertGivesUp(t, ['delete pod web', 'delete -f app.json', 'deploy -f app.json', 'deploy --restart deployment/web'], () => {}));

test('delete gives up at the first object for which the API does not respond', async (t) => {
  const deletions: string[] = [];
  await assertGivesUp(t, ['delete -f app.json'], ({ method, url = '' }, response) => {
    const resources = [{ name: 'configmaps', kind: 'ConfigMap', namespaced: true, verbs: ['delete'] }];
    if (method === 'GET') return void response.end(JSON.stringify({ resources }));

    deletions.push(url.split('/').at(-1) ?? '');
    if (deletions.length === 1) response.end(JSON.stringify({ kind: 'Status', status: 'Success' }));
  });
  assert.deepEqual(deletions, ['a', 'b']);
});
