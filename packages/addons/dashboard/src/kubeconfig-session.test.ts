// @test tier=all bundle

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { statusErrors } from '@flotilla/api';
import { silentLogger } from '@flotilla/base';
import { testClock, testRandom } from '@flotilla/client/testing';
import { createMetrics } from '@flotilla/process';
import { eventually, freePort } from '@flotilla/testing';
import { WebSocket } from 'ws';
import { privateOrigin } from './link-policy.ts';
import { daemon } from './main.ts';

const owner = 'Bearer owner';

/** A dashboard whose kubeconfig has the token `owner`, before an API that accepts only that token. */
async function startDashboard(t: TestContext, flags: object = {}) {
  const state = { codes: [] as string[], seen: [] as IncomingHttpHeaders[], accepted: owner, aheadMs: 0 };
  t.mock.method(console, 'log', (text: string) => state.codes.push(/\/login\/(\S+)$/.exec(text)?.[1] ?? text));
  const api = createServer(({ headers, url = '' }, response) => {
    state.seen.push(headers);
    const forbidden = url.includes('/secrets/') ? statusErrors.forbidden(undefined, '', 'no role') : undefined;
    const status = (headers.authorization === state.accepted ? forbidden : statusErrors.unauthorized())?.status;
    response.writeHead(status?.code ?? 200, { 'content-type': 'application/json' }).end(JSON.stringify(status ?? {}));
  });
  await once(api.listen(0, '127.0.0.1'), 'listening');

  const directory = mkdtempDisposableSync(join(tmpdir(), 'flotilla-dashboard-'));
  const kubeconfig = join(directory.path, 'kubeconfig');
  const entries = {
    clusters: [{ name: 'a', cluster: { server: `http://127.0.0.1:${(api.address() as AddressInfo).port}` } }],
    users: [{ name: 'a', user: { token: 'owner', as: 'ada' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  };
  writeFileSync(kubeconfig, JSON.stringify({ apiVersion: 'v1', kind: 'Config', 'current-context': 'a', ...entries }));

  const [port, stop] = [await freePort(), new AbortController()];
  const clock = Object.assign(Object.create(testClock), { wallMs: () => Date.now() + state.aheadMs });
  const context = { name: 'dashboard', clock, random: testRandom, log: silentLogger, metrics: createMetrics() };
  const options = { kubeconfig, bindAddress: '127.0.0.1', port, storeMetricsUrls: [], ...flags };
  const running = daemon.run(options as never, { ...context, signal: stop.signal });
  t.after(async () => {
    stop.abort();
    await running;
    api.close().closeAllConnections();
    directory.remove();
  });

  const url = `http://127.0.0.1:${port}`;
  await eventually('it responds', async () => (await fetch(`${url}/healthz`)).ok);
  const post = (code = state.codes.at(-1)) => fetch(`${url}/sign-in`, { method: 'POST', body: JSON.stringify({ code }) });
  return Object.assign(state, {
    post,
    signIn: async () => ((await (await post()).json()) as { readonly token: string }).token,
    async statusOf(path: string, token?: string, { headers = {}, method = 'GET' } = {}): Promise<number> {
      return (await fetch(url + path, { method, headers: { ...headers, ...(token && { authorization: `Bearer ${token}` }) } }))
        .status;
    },
    /** The API does not upgrade, so the result is its status. */
    async socketStatus(token: string): Promise<number> {
      const protocol = `base64url.bearer.authorization.k8s.io.${Buffer.from(token).toString('base64url')}`;
      const socket = new WebSocket(`ws://127.0.0.1:${port}/k8s/api`, ['flotilla.local', protocol]).on('error', () => {});
      const [, response] = await once(socket, 'unexpected-response');
      socket.terminate();
      return response.statusCode;
    },
  });
}

test("only the link's session acts as the kubeconfig's user", async (t) => {
  const { codes, seen, signIn, post, statusOf, socketStatus } = await startDashboard(t);
  const [code = ''] = codes;
  assert.equal(await statusOf('/k8s/api', `flotilla-dashboard.${code}`), 401);
  const token = await signIn();
  assert.deepEqual(
    [await statusOf('/k8s/api', token), await statusOf('/cluster', token), await socketStatus(token)],
    [200, 200, 200],
  );
  assert.ok(!JSON.stringify(seen).includes(token) && !token.includes('owner'));
  assert.deepEqual([(await post(code)).status, (await post(token)).status], [401, 401]);

  seen.length = 0;
  for (const other of [undefined, code, `${token}x`, token.slice(0, -1), 'stranger']) {
    for (const path of ['/k8s/api', '/table/api', '/cluster', '/scope', '/history/revision?at=1'])
      assert.equal(await statusOf(path, other, { headers: { cookie: `flotilla-token=${token}` } }), 401, `${path} ${other}`);
    assert.equal(await socketStatus(other ?? ''), 401);
  }
  assert.ok(seen.every(({ authorization }) => authorization !== owner));
});

test('the browser cannot change whom the kubeconfig impersonates', async (t) => {
  const { seen, signIn, statusOf } = await startDashboard(t);
  await statusOf('/k8s/api', await signIn(), { headers: { 'impersonate-user': 'root', 'impersonate-group': 'system:masters' } });
  assert.deepEqual([seen.at(-1)?.['impersonate-user'], seen.at(-1)?.['impersonate-group']], ['ada', undefined]);
});

test('of concurrent requests with one link, one signs in', async (t) => {
  const { post } = await startDashboard(t);
  assert.deepEqual((await Promise.all([post(), post(), post()])).map(({ status }) => status).sort(), [200, 401, 401]);
});

test('a session ends at sign-out or after twelve hours, and the next link is printed then', async (t) => {
  const dashboard = await startDashboard(t);
  const { codes, signIn, statusOf } = dashboard;
  const first = await signIn();
  assert.equal(codes.length, 1);
  assert.equal(await statusOf('/sign-out', first, { method: 'POST' }), 200);

  const second = await signIn();
  assert.deepEqual([await statusOf('/k8s/api', first), await statusOf('/k8s/api', second)], [401, 200]);
  dashboard.aheadMs = 12 * 3_600_000;
  assert.deepEqual([await statusOf('/k8s/api', second), new Set(codes).size], [401, 3]);
});

test("a link is not used up while the cluster refuses the kubeconfig's credentials", async (t) => {
  const dashboard = await startDashboard(t);
  dashboard.accepted = 'nobody';
  assert.match(await (await dashboard.post()).text(), /does not accept the credentials/);
  dashboard.accepted = owner;
  assert.equal((await dashboard.post()).status, 200);
});

test('a supervised dashboard prints no link, and neither does one that is told not to', async (t) => {
  for (const flags of [{ supervisorSocket: '/unused' }, { signInLink: false }]) {
    const { codes, post } = await startDashboard(t, flags);
    assert.deepEqual([codes, (await post('')).status], [[], 401]);
  }
});

test('a link needs loopback or TLS', () => {
  const origins = ['127.0.0.1', '::1', '0.0.0.0', '192.0.2.1'].map((bindAddress) => privateOrigin({ bindAddress }, 1));
  assert.deepEqual(origins, ['http://127.0.0.1:1', 'http://[::1]:1', undefined, undefined]);
  assert.equal(privateOrigin({ bindAddress: '192.0.2.1', tlsCertFile: 'tls.crt' }, 1), 'https://192.0.2.1:1');
});
