import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connectToOrigin, endToEndHeaders, LazyAgent, requestWith } from './index.ts';
import { Agent } from './undici.ts';

test('requests reuse one connection, even after a DELETE with a body', async (t) => {
  let connections = 0;
  const seen: string[] = [];
  const server = createServer(async (request, response) => {
    let body = '';
    for await (const chunk of request) body += chunk;
    seen.push(`${request.method} ${body}`);
    response.end('done');
  });
  server.on('connection', () => connections++);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const agent = new Agent({ connections: 1 });
  t.after(async () => {
    await agent.close();
    server.close();
  });
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const [method, body] of [
    ['DELETE', '{"gracePeriodSeconds":0}'],
    ['DELETE', null],
    ['POST', 'x'],
    ['GET', null],
  ] as const) {
    const { statusCode, body: answer } = await requestWith(agent, { origin, path: '/', method, body });
    assert.deepEqual([statusCode, await answer.text()], [200, 'done']);
  }
  assert.deepEqual(seen, ['DELETE {"gracePeriodSeconds":0}', 'DELETE ', 'POST x', 'GET ']);
  assert.equal(connections, 1);
});

test('a LazyAgent finishes the request that loads undici before it closes, and rejects later ones', async (t) => {
  const server = createServer((_, response) => response.end('done'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const options = { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, path: '/', method: 'GET' };
  const agent = new LazyAgent({ connect: connectToOrigin({}) });
  const [text] = await Promise.all([requestWith(agent, options).then(({ body }) => body.text()), agent.close()]);
  assert.equal(text, 'done');
  await assert.rejects(requestWith(agent, options), /closed/);
});

test('importing undici does not read the globals that make Node.js load its own copy', () => {
  const script = `let reads = 0;
    for (const name of ['Headers', 'Request', 'Response', 'FormData', 'WebSocket', 'MessageEvent'])
      Object.defineProperty(globalThis, name, { get: () => void reads++ });
    require('undici');
    console.log(reads);`;
  assert.equal(execFileSync(process.execPath, ['-e', script], { cwd: import.meta.dirname, encoding: 'utf8' }), '0\n');
});

test('hop-by-hop headers and those that Connection names are removed, but never Content-Length', () => {
  const kept = { 'content-length': '3', 'set-cookie': ['a=1', 'b=2'] };
  const dropped = { connection: 'X-Hop, Content-Length', 'x-hop': '1', te: 'trailers', ':path': '/', cookie: 'c' };
  assert.deepEqual(
    endToEndHeaders({ ...dropped, ...kept }, (name) => name === 'cookie'),
    kept,
  );
});
