import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import type { Exchange } from '../exchange.js';
import { pipeBody } from './forward-response.js';

test('only a long-running response reports its start to the audit log, before its body ends', async (t) => {
  for (const subresource of ['log', 'status']) {
    const started = t.mock.fn();
    const exchange = { info: { verb: 'get', subresource }, response: new PassThrough().resume(), started };
    const body = new PassThrough();
    const piping = pipeBody(exchange as unknown as Exchange, body);
    assert.equal(started.mock.callCount(), subresource === 'log' ? 1 : 0);
    body.end();
    await piping;
  }
});
