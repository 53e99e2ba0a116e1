// @test tier=all

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { siteCompression } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { compression as limits } from '../../limits.ts';
import { type CallOptions, startCall } from '../../testing/calls.ts';
import { GatewayApiFixture } from '../../testing/gateway-api-fixture.ts';
import { gatewayDefinitions } from '../../testing/gateway-definitions.ts';

const { annotation } = siteCompression;
const decoders = { gzip: createGunzip, zstd: createZstdDecompress };
/** Larger than every buffer on its way, also when it is compressed. */
const script = Buffer.from(randomBytes(300_000).toString('hex'));
let fixture: GatewayApiFixture;
/** The pod's latest response to `/stream`, which a test continues. */
let stream: ServerResponse;

function pod({ url, headers }: IncomingMessage, response: ServerResponse): void {
  response.setHeader('content-type', url === '/page' ? 'text/html' : 'text/javascript');
  response.setHeader('etag', '"v1"');
  if (headers['if-none-match'] === '"v1"') response.writeHead(304).end();
  else if (url?.startsWith('/stream')) {
    stream = response;
    if (url === '/stream-with-length') response.setHeader('content-length', 5_000);
    response.write('first');
  } else {
    const body = url === '/' ? script : script.subarray(0, 2_000);
    response.writeHead(200, { 'content-length': body.length }).end(body);
  }
}

before(async () => {
  fixture = await GatewayApiFixture.start();
  await fixture.serve('http1', createServer(pod));
  await fixture.serve('http2', createHttp2Server(pod as never), 'kubernetes.io/h2c');
  const { gateway } = fixture;
  await gateway.ingress('http1', 'http1');
  await Promise.all([
    gateway.ingress('http2', 'http2'),
    ...['text', 'off', 'false'].map((value) => gateway.ingress(value, 'http1', { [annotation]: value })),
  ]);
});
after(() => fixture.gateway.stop());

function call(site: string, path: string, headers: OutgoingHttpHeaders, protocol: CallOptions['protocol'] = 'HTTP/1.1') {
  const target = { address: fixture.gateway.host, ports: { http: 8_080, https: 8_443 }, site };
  const started = startCall({ ...target, protocol, method: 'GET', path, headers });
  started.body.end();
  return started;
}

/** The encodings of a site's script and page. */
async function encodingsOf(site: string): Promise<string> {
  const encodings = ['/short', '/page'].map(async (path) => {
    const { headers, text } = await call(site, path, { 'accept-encoding': 'gzip' }).response;
    await text();
    return headers['content-encoding'] ?? 'none';
  });
  return (await Promise.all(encodings)).join(' ');
}

for (const protocol of ['HTTP/1.1', 'HTTP/2'] as const)
  for (const site of ['http1', 'http2'])
    describe(`from an ${site} pod to an ${protocol} client`, () => {
      for (const [encoding, createDecoder] of Object.entries(decoders)) {
        const get = (path: string, more = {}) => call(site, path, { 'accept-encoding': encoding, ...more }, protocol).response;

        test(`a script arrives whole in ${encoding}, and its ETag revalidates it`, async () => {
          const { headers, body } = await get('/');
          assert.deepEqual([headers['content-encoding'], headers['content-length']], [encoding, undefined]);
          assert.ok((await buffer(body.pipe(createDecoder()))).equals(script));

          const again = await get('/', { 'if-none-match': headers.etag });
          assert.deepEqual([again.code, again.headers.etag, await again.text()], [304, headers.etag, '']);
        });

        test(`${encoding} holds nothing back from a slow stream, and keeps the trailers that are no digests`, async () => {
          const { body, trailers } = await get('/stream');
          const parts = body.pipe(createDecoder()).setEncoding('utf8')[Symbol.asyncIterator]();
          assert.equal((await parts.next()).value, 'first');
          stream.write('second');
          assert.equal((await parts.next()).value, 'second');

          stream.addTrailers({ 'server-timing': 'total', 'content-digest': 'sha-256=:AAAA:' });
          stream.end();
          assert.ok((await parts.next()).done);
          await eventually('the trailers arrive', () => assert.deepEqual(Object.keys(trailers()), ['server-timing']));
        });
      }

      test('a compressed response that the pod breaks off does not look complete', async () => {
        const { body, text } = await call(site, '/stream', { 'accept-encoding': 'gzip' }, protocol).response;
        await once(body, 'readable');
        stream.destroy(new Error('the pod fails'));
        assert.equal(await text(), 'aborted');
      });

      test('nor does one that ends without an error before its declared length', async () => {
        const { body, text } = await call(site, '/stream-with-length', { 'accept-encoding': 'gzip' }, protocol).response;
        await once(body, 'readable');
        stream.destroy();
        assert.equal(await text(), 'aborted');
      });
    });

test('clients beyond the limit get the plain bytes, and those that leave free their compressors', async () => {
  const calls = Array.from({ length: limits.openMax + 1 }, () => call('http1', '/stream', { 'accept-encoding': 'gzip' }));
  const responses = await Promise.all(calls.map(({ response }) => response));
  assert.ok(responses.some(({ headers }) => headers['content-encoding'] === undefined && headers.vary === 'Accept-Encoding'));

  for (const { abort } of calls) abort();
  await eventually('scripts are compressed again', async () => assert.equal(await encodingsOf('http1'), 'gzip none'));
});

test('an Ingress chooses with its annotation, and an invalid value compresses nothing', async () => {
  assert.deepEqual(await Promise.all(['text', 'off', 'false'].map(encodingsOf)), ['gzip gzip', 'none none', 'none none']);
  await fixture.gateway.warned('false', /^AnnotationIgnored: .*compression must be assets or text or off, not "false"/);
});

test('an HTTPRoute has the same default and annotation', async () => {
  fixture.add('gateways', 'shared', { gatewayClassName: 'flotilla', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] });
  await fixture.route('routes', 'route', { name: 'shared' }, 'http1', { hostnames: ['route.test'] });
  const cases = { assets: 'gzip none', text: 'gzip gzip', none: 'none none' };
  assert.equal(await encodingsOf('route.test'), cases.assets);

  for (const value of ['text', 'none'] as const) {
    const route = fixture.get('routes', 'route');
    fixture.storage.put(gatewayDefinitions.routes, {
      ...route,
      metadata: { ...route.metadata, annotations: { [annotation]: value } },
    });
    await eventually(`${value} is in effect`, async () => assert.equal(await encodingsOf('route.test'), cases[value]));
  }
  await eventually('the status names the invalid value', () =>
    assert.match(JSON.stringify(fixture.get('routes', 'route').status), /compression must be assets or text or off/),
  );
});
