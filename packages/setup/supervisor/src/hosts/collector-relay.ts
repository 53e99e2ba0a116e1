import { rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { type Clock, urlHost } from '@flotilla/base';
import { abortSocket, connectTcp, relaySockets } from '@flotilla/system';

const connectTimeoutMs = 5_000;

/**
 * Relays a Unix socket to a trace collector. Hosts in network namespaces can open the socket file
 * but cannot reach this machine's network.
 * @param endpoint `host:port`
 * @returns a function that stops the relay and closes all connections
 */
export async function relayToCollector(socketPath: string, endpoint: string, clock: Clock): Promise<() => Promise<void>> {
  const url = new URL(`tcp://${endpoint}`);
  const target = { host: urlHost(url), port: Number(url.port) };

  const clients = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (client) => {
    clients.add(client);
    client.once('close', () => clients.delete(client));
    client.on('error', () => client.destroy());
    connectTcp(target, connectTimeoutMs, clock).then(
      (collector) => relaySockets(client, collector, clock, () => {}),
      () => client.destroy(), // the span exporter retries
    );
  });

  await rm(socketPath, { force: true }); // a killed supervisor may have left its socket file
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(socketPath, resolve);
  });

  return () =>
    new Promise((resolve) => {
      server.close(() => resolve());
      for (const client of clients) abortSocket(client);
    });
}
