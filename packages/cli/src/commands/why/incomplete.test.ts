// @test tier=all

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ApiClient } from '@flotilla/client';
import type { StateDir } from '@flotilla/cluster';
import { ControlClient } from '@flotilla/supervisor';
import type { Report } from '@flotilla/why';
import { Command } from 'commander';
import { why } from './index.ts';
import { reportWithHosts } from './with-hosts.ts';

for (const [title, paths, status, exitCode] of [
  ['a list fails', /ingresses$/, 500, 1],
  ['the check of the namespace fails', /shop$/, 500, 1],
  ['the user may not read something', /(shop|ingresses)$/, 403, 0],
] as const)
  test(`if ${title}, the report is printed, and the exit code is ${exitCode}`, async (t) => {
    await using server = createServer(({ url = '' }, response) => {
      const code = paths.test(url) ? status : 200;
      const reason = code === 403 ? 'Forbidden' : 'InternalError';
      const body = code === 200 ? { items: [] } : { kind: 'Status', status: 'Failure', code, reason, message: 'no' };
      response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');

    await using directory = await mkdtempDisposable(join(tmpdir(), 'why-'));
    const kubeconfig = join(directory.path, 'kubeconfig');
    const config = {
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      clusters: [{ name: 'test', cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }],
      users: [{ name: 'test', user: {} }],
    };
    await writeFile(kubeconfig, JSON.stringify(config));

    const log = t.mock.method(console, 'log', () => {});
    const flags = { kubeconfig, stateDir: directory.path, selection: '', namespace: 'shop', output: 'json' };
    assert.equal(await why.run([], flags as never, new Command()), exitCode);
    const { incomplete = false }: Report = JSON.parse(log.mock.calls[0]?.arguments[0]);
    assert.equal(incomplete, exitCode === 1);
  });

test("a host's problem is added to a namespace's report only if that is incomplete", async (t) => {
  t.mock.method(ControlClient.prototype, 'problems', async () => [{ host: 'a', clause: 'store-1 is stopped' }]);
  const state = { load: () => ({ specs: [], cluster: { controlPlanes: [], nodes: [] } }) } as unknown as StateDir;
  const client = { requestText: async () => '' } as unknown as ApiClient;
  const report = { summary: 'No problems found in what could be checked.', findings: [], skipped: [] };

  assert.deepEqual(await reportWithHosts(client, state, async () => report, false), report);
  const { summary, findings } = await reportWithHosts(client, state, async () => ({ ...report, incomplete: true }), false);
  assert.equal(summary, '1 problem found in what could be checked.');
  assert.equal(findings[0]?.cause, 'On host a, store-1 is stopped');
});
