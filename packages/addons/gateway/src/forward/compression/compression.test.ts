import assert from 'node:assert/strict';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { test } from 'node:test';
import { ManualClock, silentLogger } from '@flotilla/base';
import { endToEndHeaderList, headerObject } from '@flotilla/http';
import { Compression } from './compression.ts';
import { Compressors } from './compressors.ts';

interface Case {
  readonly choice?: 'assets' | 'text';
  readonly method?: string;
  readonly httpVersion?: string;
  readonly request?: IncomingHttpHeaders;
  readonly code?: number;
  readonly response?: IncomingHttpHeaders;
}

const script = { 'content-type': 'text/javascript', 'content-length': '5000', etag: '"v1"', 'accept-ranges': 'bytes' };
const notModified = { 'content-type': undefined, 'content-length': undefined, 'accept-ranges': undefined };

/** The headers that the pod and the client get, by default for a browser that requests a script. */
function exchange({ choice = 'assets', method = 'GET', httpVersion = '1.1', request, code = 200, response }: Case) {
  const pod: IncomingHttpHeaders = { 'accept-encoding': 'gzip, deflate, br, zstd', ...request };
  const compressors = new Compressors(new ManualClock(), silentLogger);
  const compression = new Compression({ method, httpVersion, headers: pod } as IncomingMessage, choice, compressors, 'shop');
  const received = { ...script, ...response };
  const list = endToEndHeaderList(received);
  const compressor = compression.start(code, list, received, true);
  compressor?.stream.destroy();
  return { pod, client: headerObject(list), isCompressed: compressor !== undefined };
}

test("a compressed response has its own weak ETag, and neither the pod's length nor its ranges", () => {
  assert.deepEqual(exchange({}).client, {
    'content-type': 'text/javascript',
    'content-encoding': 'zstd',
    etag: 'W/"v1+zstd"',
    vary: 'Accept-Encoding',
  });
  assert.equal(exchange({ response: { etag: 'W/"v1"' } }).client['etag'], 'W/"v1"');
  assert.ok(exchange({ response: { etag: undefined } }).isCompressed);
});

test("the encoding follows the client's weights", () => {
  const cases = {
    gzip: ['gzip', 'GZip ; Q=0.1', 'zstd;q=0.5, gzip', 'zstd;q=0, gzip', '*', 'br, gzip, identity;q=0'],
    zstd: ['zstd', 'gzip, zstd', 'gzip;q=0.9,zstd'],
    none: [
      undefined,
      '',
      'br',
      'identity',
      'gzip;q=0',
      'gzip;q=0.000, *',
      '*;q=0',
      'gzip;q=0.5, identity',
      'gzip;q=x',
      'notgzip',
    ],
  };
  for (const [expected, values] of Object.entries(cases))
    for (const value of values)
      assert.equal(exchange({ request: { 'accept-encoding': value } }).client['content-encoding'] ?? 'none', expected, value);
});

test('assets are compressed by default, other text only by choice, and event streams never', () => {
  const cases = {
    'assets text': ['application/javascript', 'application/x-javascript', 'Text/CSS; charset=utf-8', 'image/svg+xml'],
    text: ['text/html;charset=utf-8', 'text/plain', 'application/json', 'application/problem+json', 'application/xml'],
    '': [undefined, 'text/event-stream', 'text/event-stream; charset=utf-8', 'image/png', 'application/octet-stream'],
  };
  for (const [expected, types] of Object.entries(cases))
    for (const type of types) {
      const compresses = (choice: 'assets' | 'text') => exchange({ choice, response: { 'content-type': type } }).isCompressed;
      assert.equal((['assets', 'text'] as const).filter(compresses).join(' '), expected, type);
    }
});

test('a response that no client would get compressed is unchanged', () => {
  const cases: readonly Case[] = [
    { code: 404 },
    { response: { 'content-length': '1023' } },
    { response: { 'content-encoding': 'br' } },
    { response: { 'cache-control': 'public, No-Transform' } },
    { response: { 'content-disposition': 'attachment; filename=app.js' } },
    { response: { 'content-digest': 'sha-256=:AAAA:' } },
    { response: { 'content-md5': 'AAAA' } },
    { response: { etag: 'unquoted' } },
    { response: { 'content-type': 'text/javascript; charset=utf-8, text/html' } },
  ];
  for (const one of cases) {
    const { client, isCompressed } = exchange(one);
    assert.deepEqual([isCompressed, client], [false, { ...script, ...one.response }]);
  }
  const ordinary = { 'content-length': '1024', 'cache-control': 'no-cache', 'content-disposition': 'inline' };
  assert.ok(exchange({ response: ordinary }).isCompressed);
});

test('a response that only this client gets uncompressed has Vary', () => {
  const cases: readonly Case[] = [
    { method: 'HEAD' },
    { method: 'POST' },
    { httpVersion: '1.0' },
    { request: { 'accept-encoding': undefined } },
    { request: { authorization: 'AWS4-HMAC-SHA256 Credential=x' } },
    { request: { 'cache-control': 'no-transform' } },
    { request: { range: 'bytes=0-' } },
    { request: { range: 'bytes=0-9' }, code: 206, response: { 'content-length': '10' } },
    { response: { 'set-cookie': ['session=1'] } },
  ];
  for (const one of cases) {
    const { client, isCompressed } = exchange(one);
    assert.deepEqual([isCompressed, client], [false, { ...script, ...one.response, vary: 'Accept-Encoding' }]);
  }
  assert.equal(exchange({ response: { trailer: 'Content-Digest' } }).isCompressed, false);
});

test("the pod's Vary is extended once", () => {
  const varies = ['Origin', 'origin, accept-encoding', '*'].map((vary) => exchange({ response: { vary } }).client['vary']);
  assert.deepEqual(varies, ['Origin,Accept-Encoding', 'origin, accept-encoding', '*']);
});

test('the pod gets its own tags in conditions, except that of a copy which the client cannot decode', () => {
  const tags = 'W/"a+zstd", W/"b+gzip", W/"c", "d+zstd"';
  const { pod } = exchange({ request: { 'if-none-match': tags, 'if-range': 'W/"a+zstd"' } });
  assert.deepEqual([pod['if-none-match'], pod['if-range']], ['"a", W/"b+gzip", W/"c", "d+zstd"', 'W/"a+zstd"']);
  assert.equal(exchange({ method: 'PUT', request: { 'if-match': tags } }).pod['if-match'], '"a", "b", W/"c", "d+zstd"');
});

test('a 304 describes the copy that the client has', () => {
  const revalidate = (tag: string, more = {}) =>
    exchange({ request: { 'if-none-match': tag }, code: 304, response: { ...notModified, ...more } }).client;
  assert.deepEqual(revalidate('W/"v1+zstd"'), { etag: 'W/"v1+zstd"', vary: 'Accept-Encoding' });
  assert.deepEqual(revalidate('"v1"'), { etag: '"v1"' });
  assert.deepEqual(revalidate('W/"v1"', { etag: 'W/"v1"', vary: 'Origin' }), { etag: 'W/"v1"', vary: 'Origin,Accept-Encoding' });

  const response = { ...notModified, etag: 'W/"v1"', vary: 'Origin' };
  assert.equal(
    exchange({ request: { 'accept-encoding': undefined }, code: 304, response }).client['vary'],
    'Origin,Accept-Encoding',
  );
});
