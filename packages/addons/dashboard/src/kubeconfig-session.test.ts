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
import { PodPages } from './pod-pages/pod-pages.ts';

const owner = 'Bearer owner';

/** A dashboard whose kubeconfig has the token `owner`, before an API that accepts only that token. */
async function startDashboard(t: TestContext, flags: object = { signInLink: true }) {
  const state = { codes: [] as string[], seen: [] as IncomingHttpHeaders[], accepted: owner, aheadMs: 0 };
  const [notes, sockets, timers] = [[] as string[], new Set<unknown>(), new Set<() => void>()];
  t.mock.method(console, 'log', (text: string) => state.codes.push(/\/login\/(\S+)$/.exec(text)?.[1] ?? text));
  const api = createServer(({ headers, url = '', socket }, response) => {
    sockets.add(socket);
    state.seen.push(headers);
    const forbidden = url.includes('/secrets/') ? statusErrors.forbidden(undefined, '', 'no role') : undefined;
    const status = (headers.authorization === state.accepted ? forbidden : statusErrors.unauthorized())?.status;
    response.writeHead(status?.code ?? 200, { 'content-type': 'application/json' }).end(JSON.stringify(status ?? {}));
  });
  await once(api.listen(0, '127.0.0.1'), 'listening');

  const directory = mkdtempDisposableSync(join(tmpdir(), 'flotilla-dashboard-'));
  const kubeconfig = join(directory.path, 'kubeconfig');
  const writeKubeconfig = (current: string, token: string) => {
    const entries = {
      clusters: [{ name: 'a', cluster: { server: `http://127.0.0.1:${(api.address() as AddressInfo).port}` } }],
      users: [
        { name: 'a', user: { token, as: 'ada' } },
        { name: 'b', user: { token: 'other' } },
      ],
      contexts: ['a', 'b'].map((name) => ({ name, context: { cluster: 'a', user: name } })),
    };
    writeFileSync(kubeconfig, JSON.stringify({ apiVersion: 'v1', kind: 'Config', 'current-context': current, ...entries }));
  };
  writeKubeconfig('a', 'owner');

  const [port, stop] = [await freePort(), new AbortController()];
  const clock = {
    ...testClock,
    wallMs: () => Date.now() + state.aheadMs,
    after(delayMs: number, run: () => void) {
      if (delayMs !== 60_000) return testClock.after(delayMs, run);
      timers.add(run);
      return () => void timers.delete(run);
    },
  };
  const log = Object.assign(Object.create(silentLogger), { info: (_: object, text: string) => notes.push(text) });
  const context = { name: 'dashboard', clock, random: testRandom, log, metrics: createMetrics() };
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
    notes,
    sockets,
    writeKubeconfig,
    passMinute() {
      for (const run of [...timers]) if (timers.delete(run)) run();
    },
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

test("a session's pod pages end when it expires, without any request", async (t) => {
  const dashboard = await startDashboard(t);
  await dashboard.signIn();
  const { mock } = t.mock.method(PodPages.prototype, 'endOf');
  dashboard.passMinute();
  assert.deepEqual([mock.callCount(), dashboard.codes.length], [0, 1]);
  dashboard.aheadMs = 12 * 3_600_000;
  dashboard.passMinute();
  assert.deepEqual([mock.callCount(), dashboard.codes.length], [1, 2]);
});

test('after a 401, the session gets the new credentials of its own context, and not those of the current one', async (t) => {
  const dashboard = await startDashboard(t);
  const token = await dashboard.signIn();
  dashboard.writeKubeconfig('b', 'renewed');
  dashboard.accepted = 'Bearer renewed';
  assert.deepEqual([await dashboard.statusOf('/k8s/api', token), await dashboard.statusOf('/k8s/api', token)], [401, 200]);
});

test("the session's requests share a connection, which no other user gets", async (t) => {
  const { signIn, statusOf, sockets } = await startDashboard(t);
  const token = await signIn();
  sockets.clear();
  for (let count = 0; count < 3; count++) await statusOf('/k8s/api', token);
  assert.equal(sockets.size, 1);
  await statusOf('/k8s/api', 'stranger');
  assert.equal(sockets.size, 2);
});

test('a link is printed on a terminal, and never under a supervisor; the log says why there is none', async (t) => {
  const { isTTY } = process.stdout;
  t.after(() => Object.assign(process.stdout, { isTTY }));
  const cases = [
    [false, {}, /no sign-in link .* not a terminal/],
    [true, { supervisorSocket: '/unused', signInLink: true }, /no sign-in link .* supervisor/],
  ] as const;
  for (const [isTerminal, flags, reason] of cases) {
    process.stdout.isTTY = isTerminal;
    const { codes, post, notes } = await startDashboard(t, flags);
    assert.deepEqual([codes, (await post('')).status], [[], 401]);
    assert.match(notes.join(), reason);
  }
  assert.equal((await startDashboard(t, {})).codes.length, 1);
});

test('a link needs loopback or TLS', () => {
  const origins = ['127.0.0.1', '::1', '0.0.0.0', '192.0.2.1'].map((bindAddress) => privateOrigin({ bindAddress }, 1));
  assert.deepEqual(origins, ['http://127.0.0.1:1', 'http://[::1]:1', undefined, undefined]);
  assert.equal(privateOrigin({ bindAddress: '192.0.2.1', tlsCertFile: 'tls.crt' }, 1), 'https://192.0.2.1:1');
});
