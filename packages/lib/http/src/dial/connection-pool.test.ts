import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@flotilla/testing';
import { ConnectionPool, type PoolOptions } from './connection-pool.ts';
import { dial } from './dial.ts';
import { type PoolRequest, responseTimeoutCode } from './exchange.ts';

async function start(t: TestContext, listener?: RequestListener, options: Partial<PoolOptions> = {}) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  const pool = new ConnectionPool({ dial: (url) => dial(url, {}), timeoutMs: 30_000, idleMs: 30_000, ...options });
  t.after(() => {
    pool.destroy();
    server.close().closeAllConnections();
  });
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const send = (more: Partial<PoolRequest> = {}) => pool.request({ origin, method: 'GET', path: '/', ...more });
  const read = async (more?: Partial<PoolRequest>) => (await send(more)).body.text();
  return { server, sockets, pool, origin, send, read };
}

const echo: RequestListener = async (request, response) => response.end(`${request.method} ${await text(request)}`);

test('requests share a connection, also after a DELETE with a body', async (t) => {
  const { read, sockets } = await start(t, echo);
  assert.equal(await read({ method: 'DELETE', body: 'größe' }), 'DELETE größe');
  assert.equal(await read({ method: 'POST' }), 'POST ');
  assert.equal(sockets.length, 1);
});

test('a burst opens no more connections than the limit, even if nobody reads the bodies', async (t) => {
  const { send, sockets } = await start(t, echo, { connectionsMax: 2 });
  const responses = await Promise.all(Array.from({ length: 20 }, () => send()));
  assert.equal(sockets.length, 2);
  assert.equal(await responses[0]?.body.text(), 'GET ');
});

test('a request that fails, or is aborted while it waits, passes its turn on', async (t) => {
  const { send, read } = await start(t, echo, { connectionsMax: 1 });
  const stop = new AbortController();
  const failures = [
    assert.rejects(send({ path: '/a b' }), { code: 'ERR_UNESCAPED_CHARACTERS' }),
    assert.rejects(send({ signal: stop.signal }), /gave up/),
  ];
  stop.abort(new Error('gave up'));
  assert.equal(await read(), 'GET ');
  await Promise.all(failures);
});

test('an abort at any moment leaves the next request its own response', async (t) => {
  const { send, read } = await start(t, echo, { connectionsMax: 1 });
  for (let ticks = 0; ticks < 8; ticks++) {
    const stop = new AbortController();
    const aborted = send({ method: 'PUT', signal: stop.signal }).catch(() => {});
    const next = read();
    for (let tick = 0; tick < ticks; tick++) await (tick < 4 ? undefined : sleep(0));
    stop.abort();
    assert.equal(await next, 'GET ');
    await aborted;
  }
});

test('the connection that an aborted request began serves the next one', async (t) => {
  const slow = Promise.withResolvers<void>();
  const { send, read, sockets } = await start(t, echo, {
    connectionsMax: 1,
    dial: (url) => slow.promise.then(() => dial(url, {})),
  });
  await assert.rejects(send({ signal: AbortSignal.timeout(1) }), { name: 'TimeoutError' });
  slow.resolve();
  assert.equal(await read(), 'GET ');
  assert.equal(sockets.length, 1);
});

test('a connection that fails after its request was aborted is reported', async (t) => {
  const slow = Promise.withResolvers<Socket>();
  const { pool, origin } = await start(t, echo, { dial: () => slow.promise });
  const late = Promise.withResolvers<unknown>();
  await assert.rejects(pool.request({ origin, method: 'GET', path: '/', signal: AbortSignal.timeout(1) }, late.resolve));
  slow.reject('unreachable');
  assert.equal(await late.promise, 'unreachable');
});

test('a connection that the server has closed is not used again', async (t) => {
  const { read, sockets } = await start(t, (request, response) => response.setHeader('connection', 'close').end(request.url));
  assert.deepEqual([await read({ path: '/1' }), await read({ path: '/2' })], ['/1', '/2']);
  assert.equal(sockets.length, 2);
});

test('a write does not meet a close that the client has not read yet', async (t) => {
  const { read, server } = await start(t, echo);
  await read();
  server.closeAllConnections();
  assert.equal(await read({ method: 'POST' }), 'POST ');
});

test('an idle connection is closed after its time', async (t) => {
  const { read, sockets } = await start(t, echo, { idleMs: 10 });
  await read();
  await until(() => sockets[0]?.destroyed === true);
  assert.equal(await read(), 'GET ');
});

test('a body that breaks off fails, even if it is read later', async (t) => {
  const { send, sockets } = await start(t, (_, response) => response.write('half'));
  const { body } = await send();
  sockets[0]?.destroy();
  await until(() => body.destroyed);
  await assert.rejects(body.text(), { code: 'ECONNRESET', message: 'the server closed the connection' });
});

test('a slow reader gets the whole body of a server that has closed the connection', async (t) => {
  const bytes = 300_000;
  const { send } = await start(t, (request, response) => response.end(Buffer.alloc(bytes), () => request.socket.end()));
  let received = 0;
  for await (const chunk of (await send()).body) {
    received += chunk.length;
    await sleep(5);
  }
  assert.equal(received, bytes);
});

test('silence fails a response and a body, but neither a stream nor a reader that is behind', async (t) => {
  const { send, server } = await start(t, undefined, { timeoutMs: 150 });
  server.on('request', ({ url }, response) => {
    if (url === '/large') response.end(Buffer.alloc(2 ** 20));
    else if (url === '/begun') response.write('be');
  });
  const [stream, large, begun] = await Promise.all([
    send({ path: '/begun', streaming: true }),
    send({ path: '/large' }),
    send({ path: '/begun' }),
  ]);
  await assert.rejects(send(), { code: responseTimeoutCode, message: 'no response within 150 ms' });
  await assert.rejects(begun.body.text(), { code: responseTimeoutCode, message: 'no more data within 150 ms' });
  assert.equal(stream.body.destroyed, false);
  assert.equal(large.body.destroyed, false);
});

test('an abort ends a body, and so does its reader; both close the connection', async (t) => {
  const { send, sockets } = await start(t, (_, response) => response.write('endless'));
  const stop = new AbortController();
  const [aborted, dropped] = await Promise.all([send({ signal: stop.signal }), send()]);
  stop.abort(new Error('enough'));
  await assert.rejects(aborted.body.text(), /enough/);
  await dropped.body.dump(1);
  await until(() => sockets.every((socket) => socket.destroyed));
});

test('close lets sent and waiting requests finish, and then closes their connection', async (t) => {
  const { read, pool, sockets } = await start(t, echo, { connectionsMax: 1 });
  const texts = Promise.all([read(), read()]);
  pool.close();
  assert.deepEqual(await texts, ['GET ', 'GET ']);
  await until(() => sockets.every((socket) => socket.destroyed));
  await assert.rejects(read(), /is closed/);
});

test('destroy fails bodies and waiting requests with its error', async (t) => {
  const { send, pool } = await start(t, (_, response) => response.write('endless'), { connectionsMax: 1 });
  const { body } = await send();
  const failures = [body.text(), send()].map((pending) => assert.rejects(pending, /is dead/));
  pool.destroy(new Error('the server is dead'));
  await Promise.all(failures);
});

test('a URL with a path is rejected, because the path would be ignored', async (t) => {
  const { send, origin } = await start(t, echo);
  await assert.rejects(send({ origin: `${origin}/k8s` }), /only a scheme, a host and a port/);
});
