import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock, seededRandom, silentLogger } from '@flotilla/base';
import { longRun, requires } from '@flotilla/testing';
import { loadKubeconfig } from '../kubeconfig.ts';
import { kubeconfigAgeMsMax } from '../limits.ts';
import { SilentApiError } from './connection-error.ts';
import { Transport } from './transport.ts';

test('an abort rejects a request during its TLS handshake', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connection = { servers: [`https://127.0.0.1:${(server.address() as AddressInfo).port}`] };
  const transport = new Transport({ connection, clock: new ManualClock(), random: seededRandom(1), log: silentLogger });
  const stop = new AbortController();
  const response = transport.request({ method: 'GET', path: '/version', signal: stop.signal });
  const [socket] = await once(server, 'connection');
  t.after(async () => {
    socket.destroy();
    server.close();
    await transport.close();
  });
  stop.abort(new Error('deadline exceeded'));
  await assert.rejects(Promise.race([response, setImmediate()]), /deadline exceeded/);
});

test('a closed client sends nothing, even after its kubeconfig has changed', async (t) => {
  const server = createHttpServer((_, response) => response.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  using folder = mkdtempDisposableSync(join(tmpdir(), 'flotilla-transport-'));
  t.after(() => server.close().closeAllConnections());
  const path = join(folder.path, 'kubeconfig');
  const write = (token: string) => {
    const clusters = [{ name: 'a', cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }];
    const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a' } }];
    writeFileSync(path, JSON.stringify({ 'current-context': 'a', clusters, contexts, users: [{ name: 'a', user: { token } }] }));
  };
  write('first');
  const clock = new ManualClock();
  const transport = new Transport({ connection: await loadKubeconfig(path), clock, random: seededRandom(1), log: silentLogger });
  await transport.close();

  write('second');
  clock.advance(kubeconfigAgeMsMax);
  await assert.rejects(transport.request({ method: 'GET', path: '/' }), /the HTTP client is closed/);
  assert.equal(transport.connection.token, 'second');
});

test("a command's timeout ends the wait for a response, but not a body that has begun", async (t) => {
  const server = createHttpServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connection = { servers: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] };
  const clock = new ManualClock();
  const transport = new Transport({ connection, clock, random: seededRandom(1), log: silentLogger, commandTimeoutMs: 20_000 });
  t.after(async () => {
    server.close().closeAllConnections();
    await transport.close();
  });

  const slow = transport.request({ method: 'POST', path: '/slow' });
  const [, response] = await once(server, 'request');
  clock.advance(19_000);
  response.write('be');
  const { body } = await slow;

  const frozen = transport.request({ method: 'GET', path: '/version' });
  await once(server, 'request');
  clock.advance(20_000);
  await assert.rejects(
    frozen,
    (error) => error instanceof SilentApiError && /\d: the API did not respond within 20s;/.test(error.message),
  );
  const discovery = transport.request({ method: 'GET', path: '/apis', signal: AbortSignal.timeout(1) });
  await assert.rejects(discovery, /\d: the API did not respond to GET \/apis$/);

  response.end('gun');
  assert.equal(await body.text(), 'begun');
});

test("a command's timeout does not end a slow upload to a node", async (t) => {
  const server = createHttpServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connection = { servers: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] };
  const clock = new ManualClock();
  const transport = new Transport({ connection, clock, random: seededRandom(1), log: silentLogger, commandTimeoutMs: 10_000 });
  t.after(async () => {
    server.close().closeAllConnections();
    await transport.close();
  });

  const upload = transport.request({ method: 'POST', path: '/api/v1/nodes/a/proxy/imageStore/uploads/1' });
  const [, response] = await once(server, 'request');
  clock.advance(30_000);
  response.end('stored');
  assert.equal(await (await upload).body.text(), 'stored');
});

test("with a command's timeout, a handshake that hangs is reported as the API's silence", requires(longRun), async (t) => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connection = { servers: [`https://127.0.0.1:${(server.address() as AddressInfo).port}`] };
  const clock = new ManualClock();
  const transport = new Transport({ connection, clock, random: seededRandom(1), log: silentLogger, commandTimeoutMs: 60_000 });
  t.after(async () => {
    server.close();
    await transport.close();
  });
  const request = transport.request({ method: 'POST', path: '/api' });
  await assert.rejects(request, /the API did not respond to POST \/api: the connection timed out$/);
});
