import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock, seededRandom, silentLogger } from '@flotilla/base';
import { Transport } from './transport.js';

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
