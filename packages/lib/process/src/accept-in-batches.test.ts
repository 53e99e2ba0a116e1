import assert from 'node:assert/strict';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { before, type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { until } from '@flotilla/testing';
import { listen } from './listen.js';
import { loadKoffi } from './load-koffi.js';

const connections = 120;

before(loadKoffi); // Load koffi in advance. Otherwise the idle event loop would empty the accept queue during the import.

async function queueConnections(server: Server, t: TestContext) {
  await listen(server, 0, '127.0.0.1');
  const { port } = server.address() as AddressInfo;
  const clients = Array.from({ length: connections }, () => connect(port, '127.0.0.1').on('error', () => {}));
  t.after(() => {
    for (const client of clients) client.destroy();
    server.close();
  });
  return clients;
}

test("accepts queued connections in few event loop iterations, and applies the server's socket options to them", {
  timeout: 30_000,
}, async (t) => {
  let accepted = 0;
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    accepted += 1;
    socket.pipe(socket, { end: false });
    socket.on('end', () => setTimeout(() => socket.end(` from ${socket.remoteAddress}`)));
  });
  const clients = await queueConnections(server, t);
  const replies = clients.map((client, index) => text(client.end(String(index))));
  let iterations = 0;
  for (; accepted < connections && !t.signal.aborted; iterations += Math.sign(accepted)) await setImmediate();
  assert.ok(iterations < connections / 4, `${connections} connections took ${iterations} iterations`);
  assert.deepEqual(
    await Promise.all(replies),
    clients.map((_, index) => `${index} from 127.0.0.1`),
  );
});

test('drops the connections of a batch that exceed maxConnections', async (t) => {
  let accepted = 0;
  let dropped = 0;
  const server = createServer(() => accepted++).on('drop', () => dropped++);
  server.maxConnections = 20;
  await queueConnections(server, t);
  await until(() => accepted + dropped === connections);
  assert.equal(accepted, 20);
});

test('stops a batch when the server closes', async (t) => {
  let accepted = 0;
  const server = createServer((socket) => {
    socket.destroy();
    if (++accepted === 10) server.close();
  });
  const clients = await queueConnections(server, t);
  await until(() => clients.every(({ closed }) => closed));
  assert.equal(accepted, 10);
});
