import assert from 'node:assert/strict';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import type { Probe } from '@flotilla/api';
import { systemClock } from '@flotilla/process';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { runHook } from '../pods/lifecycle-hooks.js';
import { check } from './check.js';

const runtime = undefined as unknown as ContainerRuntime; // only exec probes use it
const ports = [{ name: 'web', containerPort: 1 }];

async function listen(t: TestContext, server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

async function serve(t: TestContext, answer: RequestListener): Promise<{ port: number; seen: IncomingMessage[] }> {
  const seen: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    seen.push(request);
    answer(request, response);
  });
  return { port: await listen(t, server), seen };
}

function ask(probe: Probe) {
  return check(probe, { runtime, containerId: 'c', podIp: '127.0.0.1', ports }, 5_000);
}

test('an HTTP probe follows same-host redirects, and succeeds with a warning on others', async (t) => {
  const { port, seen } = await serve(t, (request, response) => {
    const [, kind, to = ''] = (request.url ?? '').split('/');
    if (kind === 'to') response.writeHead(302, { location: decodeURIComponent(to) });
    else response.writeHead(Number.parseInt(kind ?? '', 10));
    response.end(`at ${kind}`);
  });
  const to = (url: string) => `/to/${encodeURIComponent(url)}`;
  for (const [path, healthy, output, warning] of [
    ['/200', true, '', undefined],
    ['/404', false, 'HTTP probe failed with statuscode: 404', undefined],
    [to('/200?a=b'), true, '', undefined],
    [to('/503'), false, 'HTTP probe failed with statuscode: 503', undefined],
    [to(`http://127.0.0.1:${port}/500`), false, 'HTTP probe failed with statuscode: 500', undefined],
    [to('http://0.0.0.0/'), true, '', 'Probe terminated redirects, Response body: at to'],
    ['/304', true, '', 'Probe terminated redirects, Response body: '],
  ] as const) {
    const verdict = await ask({ httpGet: { port, path } });
    assert.deepEqual(verdict, { healthy, output, ...(warning !== undefined && { warning }) }, path);
  }
  assert.match(seen[0]?.headers['user-agent'] ?? '', /^kube-probe\//);
});

test('an HTTP probe fails after 10 redirects', async (t) => {
  const { port, seen } = await serve(t, (_, response) => response.writeHead(307, { location: '/again' }).end());
  const verdict = await ask({ httpGet: { port, path: '/' } });
  assert.deepEqual(verdict, { healthy: false, output: 'Get "/again": stopped after 10 redirects' });
  assert.equal(seen.length, 10);
});

test('a probe with an unknown port name has an unknown result', async () => {
  const verdict = await ask({ httpGet: { port: 'none' } });
  assert.deepEqual([verdict.healthy, verdict.isVoid], [false, true]);
  assert.match(verdict.output, /couldn't find port: "none"/);
});

test('an HTTP probe sends custom headers, including repeated ones', async (t) => {
  const { port, seen } = await serve(t, (_, response) => response.end());
  const httpHeaders = [
    { name: 'X-One', value: 'a' },
    { name: 'x-one', value: 'b' },
    { name: 'User-Agent', value: 'own' },
  ];
  await ask({ httpGet: { port, httpHeaders } });
  assert.equal(seen[0]?.headers['x-one'], 'a, b');
  assert.equal(seen[0]?.headers['user-agent'], 'own');
});

test('an HTTP hook accepts any status code and falls back from HTTPS to HTTP', async (t) => {
  const { port, seen } = await serve(t, (_, response) => response.writeHead(500).end());
  const target = { runtime, clock: systemClock, container: { name: 'main' }, containerId: 'c', podIp: '127.0.0.1' };
  await runHook({ httpGet: { port, path: '/stop' } }, target, 4_999.5); // the remaining grace period may be fractional
  await runHook({ httpGet: { port, path: '/stop' } }, target, 60 * 24 * 3_600_000); // or overflow a 32-bit timer
  await runHook({ httpGet: { port, path: '/stop', scheme: 'HTTPS' } }, target, 5_000);
  assert.deepEqual(
    seen.map(({ url }) => url),
    ['/stop', '/stop', '/stop'],
  );
  await assert.rejects(runHook({ httpGet: { port: 1 } }, target, 5_000), /connection refused/);
});

test('a gRPC probe encodes service names of any length', async (t) => {
  const asked: Buffer[] = [];
  const server = createHttp2Server();
  server.on('stream', async (stream) => {
    asked.push(await buffer(stream));
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(Buffer.from([0, 0, 0, 0, 2, 0x08, 1]));
  });
  const port = await listen(t, server);
  for (const [length, header] of [
    [127, [0, 0, 0, 0, 129, 0x0a, 127]],
    [128, [0, 0, 0, 0, 131, 0x0a, 0x80, 1]],
    [300, [0, 0, 0, 1, 47, 0x0a, 0xac, 2]],
  ] as const) {
    assert.deepEqual(await ask({ grpc: { port, service: 's'.repeat(length) } }), { healthy: true, output: '' });
    assert.deepEqual(asked.at(-1), Buffer.concat([Buffer.from(header), Buffer.alloc(length, 's')]));
  }
});
