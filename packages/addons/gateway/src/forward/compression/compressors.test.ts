import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { zstdDecompressSync } from 'node:zlib';
import { defined, ManualClock, silentLogger } from '@flotilla/base';
import { until } from '@flotilla/testing';
import { compression as limits, responseBufferBytes } from '../../limits.ts';
import { CompressedBody } from './compressed-body.ts';
import { Compressors } from './compressors.ts';

function setUp() {
  const clock = new ManualClock();
  const logged: object[] = [];
  const compressors = new Compressors(clock, { ...silentLogger, info: (fields: object) => void logged.push(fields) });
  const open = (namespace = 'shop') => defined(compressors.open('zstd', undefined, namespace), 'a compressor');
  /** Compresses a body, which takes this long. */
  const work = async (ms: number) => {
    const { stream, write } = open();
    const written = new Promise((resolve) => write(Buffer.from('text'), resolve));
    clock.advance(ms);
    await written;
    await once(stream.destroy(), 'close');
  };
  return { clock, logged, compressors, open, work };
}

test('only so many compressors exist, however many clients are slow', async () => {
  const { compressors, logged, open } = setUp();
  const streams = Array.from({ length: limits.openMax }, (_, i) => open(`shop-${i}`).stream);
  for (let i = 0; i < 5_000; i++) assert.equal(compressors.open('gzip', undefined, 'shop'), undefined);
  assert.deepEqual(logged, [{ reason: '64 responses are being compressed already' }]);

  await Promise.all(streams.map((stream) => once(stream.destroy(), 'close')));
  open().stream.destroy();
});

test('the slow clients of one namespace leave compressors for another', () => {
  const { compressors, logged, open } = setUp();
  const slow = Array.from({ length: limits.namespaceOpenMax }, () => open());
  assert.equal(compressors.open('gzip', undefined, 'shop'), undefined);
  assert.deepEqual(logged, [{ reason: '48 responses of namespace shop are being compressed already' }]);
  for (const { stream } of [...slow, open('blog')]) stream.destroy();
});

test('compression stops while it takes too much time, and resumes within seconds', async () => {
  const { clock, compressors, logged, work } = setUp();
  await work(60_000);
  assert.equal(compressors.open('zstd', undefined, 'shop'), undefined);
  assert.deepEqual(logged, [{ reason: 'the CPU is short' }]);

  clock.advance(5_000);
  await work(1);
});

test('a steady load below the share, and a compressor that waits for input, stop nothing', async () => {
  const { clock, logged, open, work } = setUp();
  const waiting = open();
  for (let i = 0; i < 10; i++) {
    await work(1_000);
    clock.advance(4_000);
  }
  assert.deepEqual(logged, []);
  waiting.stream.destroy();
});

test('a client that does not read stops the input, but does not keep the compressor of a complete body', async () => {
  const compressor = setUp().open();
  const client = new PassThrough();
  let sentBytes = 0;
  const body = new CompressedBody(compressor, client, (bytes) => {
    sentBytes += bytes;
  });
  const [first, second] = [randomBytes(4 * responseBufferBytes), randomBytes(responseBufferBytes)];
  body.write(first);
  await until(() => sentBytes >= first.length && compressor.stream.writableLength === 0);
  assert.equal(body.write(second), false);
  assert.equal(compressor.stream.writableLength, 0);

  await body.finish();
  assert.ok(compressor.stream.destroyed);
  assert.ok(zstdDecompressSync(await buffer(client.end())).equals(Buffer.concat([first, second])));
});
