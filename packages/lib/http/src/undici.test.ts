// Needs its own process, because it observes the process's first connection.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { cachedDataVersionTag } from 'node:v8';

test("V8's flags are changed only during the first connection, so that cached code stays valid", async (t) => {
  const original = cachedDataVersionTag();
  const { buildConnector, Client } = await import('./undici.js');
  assert.equal(cachedDataVersionTag(), original);
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const isChanged: boolean[] = [];
  const client = new Client(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, {
    connect(options, callback) {
      isChanged.push(cachedDataVersionTag() !== original);
      buildConnector({})(options, callback);
    },
  });
  for (let i = 0; i < 2; i++) await (await client.request({ path: '/', method: 'GET', reset: true })).body.dump();
  await client.close();
  assert.deepEqual(isChanged, [true, false]);
});
