import assert from 'node:assert/strict';
import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from '@flotilla/base';
import { idleTimeoutMs } from '../limits.ts';
import { Relay } from './relay.ts';

const readTimeoutMs = 24 * 3_600_000;

/** Starts to relay a request with a body, on a route with a long `proxy-read-timeout`. */
function upload(contentType: string, isHttp2Pod: boolean) {
  const clock = new ManualClock();
  const request = Object.assign(new IncomingMessage(new Socket()), {
    httpVersionMajor: 2,
    headers: { 'content-type': contentType },
  });
  const relay = new Relay({ request, response: new ServerResponse(request), options: { readTimeoutMs } }, clock, undefined);
  const failures: string[] = [];
  const abort = ({ message }: Error) => void failures.push(message);
  relay.start({ body: new PassThrough(), isHttp2: isHttp2Pod, pause() {}, resume() {}, abort });
  return { clock, request, failures };
}

for (const [title, contentType, isHttp2Pod, limitMs] of [
  ['an upload', 'text/plain', true, idleTimeoutMs],
  ['a request that claims to be gRPC, for an HTTP/1.1 pod,', 'application/grpc', false, idleTimeoutMs],
  ['a gRPC call', 'application/grpc', true, readTimeoutMs],
] as const) {
  test(`${title} may stall for ${limitMs === readTimeoutMs ? "the route's read timeout" : 'the idle limit only'}`, () => {
    const { clock, failures } = upload(contentType, isHttp2Pod);
    clock.advance(limitMs - 1);
    assert.deepEqual(failures, []);
    clock.advance(1);
    assert.deepEqual(failures, ['timed out waiting for the request body']);
  });
}

test('a slow upload that makes progress continues, and its pod then has the whole read timeout', async () => {
  const { clock, request, failures } = upload('text/plain', false);
  for (const chunk of ['one', 'two', null]) {
    clock.advance(idleTimeoutMs - 1);
    request.push(chunk);
    await setImmediate();
  }
  clock.advance(readTimeoutMs - 1);
  assert.deepEqual(failures, []);
});
