import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { TestAuthority } from '@flotilla/process/testing';
import type { Session } from '@flotilla/records';
import { target } from '../testing/objects.ts';
import { awaitFirstAnswer, judgePage } from './judge-page.ts';

const entry = target('Service', 'web');

/** Serves a site to a session whose waits take no time. */
async function siteOf(t: TestContext, listener: RequestListener) {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());

  let nowMs = 0;
  const after = (ms: number, wake: () => void) => {
    nowMs += ms;
    const immediate = setImmediate(wake);
    return () => clearImmediate(immediate);
  };
  const client = { clock: { monotonicMs: () => nowMs, after } };
  const session = { client, signal: t.signal, timeoutMs: 300_000, print() {}, command: () => 'why' } as unknown as Session;
  const page = { url: `http://site.test:${(server.address() as AddressInfo).port}/`, address: '127.0.0.1' };
  return { session, page, nowMs: () => nowMs };
}

const loops: Readonly<Record<string, (path: string) => string>> = {
  'to itself': () => '/',
  'to a page that redirects to itself': () => '/login#form',
  'in a circle': (path) => (path === '/' ? '/a' : '/'),
};
for (const [title, locationOf] of Object.entries(loops)) {
  test(`a page that redirects ${title} fails a release, and is only a warning if nothing has changed`, async (t) => {
    const { session, page } = await siteOf(t, ({ url = '' }, response) =>
      response.writeHead(302, { location: locationOf(url), 'set-cookie': 'a=1' }).end(),
    );
    await assert.rejects(judgePage(session, entry, page, []), /http:\/\/site.test:\d+\/(login)? redirects to itself/);
    assert.match((await judgePage(session, entry, page, undefined)).warning ?? '', /redirects to itself/);
  });
}

test('a page works if its cookies end its redirects by the fifth try', async (t) => {
  const { session, page } = await siteOf(t, ({ headers: { cookie = '' } }, response) => {
    const step = Number(/^id=x; step=(\d)$/.exec(cookie)?.[1] ?? 0);
    response.writeHead(step < 4 ? 307 : 200, { location: '/', 'set-cookie': ['id=x; Path=/', `step=${step + 1}`] }).end();
  });
  assert.deepEqual(await judgePage(session, entry, page, []), {});
});

test('a redirect to HTTPS is followed at the port of the gateway, so a proxy that insists on it fails the release', async (t) => {
  const toHttps: RequestListener = (_, response) => response.writeHead(308, { location: 'https://site.test/' }).end();
  const { session, page } = await siteOf(t, toHttps);
  let isContent = true;
  const secure = createSecureServer(new TestAuthority().pair, (request, response) =>
    isContent ? response.end() : toHttps(request, response),
  );
  await once(secure.listen(0, '127.0.0.1'), 'listening');
  t.after(() => secure.close());

  const judge = () => judgePage(session, entry, { ...page, httpsPort: (secure.address() as AddressInfo).port }, []);
  assert.deepEqual(await judge(), {});
  isContent = false;
  await assert.rejects(judge(), /https:\/\/site.test:\d+\/ redirects to itself.*publish the service behind it/);
});

test('a redirect to another origin is not followed', async (t) => {
  const hosts = new Set<string | undefined>();
  const { session, page } = await siteOf(t, ({ headers: { host }, socket }, response) => {
    hosts.add(host);
    response.writeHead(301, { location: `http://other.test:${socket.localPort}/` }).end();
  });
  assert.deepEqual(await judgePage(session, entry, page, []), {});
  assert.equal(hosts.size, 1);
});

test('a server that refuses the handshake, as Caddy does without a host name, is told from one without TLS', async (t) => {
  const { session, page } = await siteOf(t, (_, response) => response.end());
  const reasonAt = async (port: number | string) =>
    (await judgePage(session, entry, { ...page, url: `https://127.0.0.1:${port}/` }, [])).unchecked ?? '';
  assert.match(await reasonAt(new URL(page.url).port), /\(http: server gave HTTP response to HTTPS client\)$/);

  const fatalInternalError = Uint8Array.of(21, 3, 3, 0, 2, 2, 80);
  const server = createTcpServer((socket) => socket.once('data', () => socket.end(fatalInternalError)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  assert.match(await reasonAt((server.address() as AddressInfo).port), /\(remote error: tls: internal error\)$/);
});

test('a new site has a minute for its first good answer', async (t) => {
  let goodFromMs = 55_000;
  const site = await siteOf(t, (_, response) => response.writeHead(site.nowMs() < goodFromMs ? 502 : 404).end());
  await awaitFirstAnswer(site.session, [{ entry, page: site.page }]);

  goodFromMs = site.nowMs() + 65_000;
  await assert.rejects(awaitFirstAnswer(site.session, [{ entry, page: site.page }]), /only server errors for 60s/);
});
