import type { Server, Socket } from 'node:net';
import type { Clock, Logger } from '@flotilla/base';
import { abortSocket, connectTcp, type Relayed, relaySockets } from '@flotilla/process';
import type { Address } from './config.js';
import { connectTimeoutMs } from './limits.js';

/** Joins each connection with the first target that accepts one. @returns how to close the door, and what goes through it */
export function relayConnections(
  server: Server,
  targets: () => readonly Address[],
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
): () => void {
  const relayed = new Set<Relayed>();
  // A server that another process opened has that process's options, which did not come along.
  Object.assign(server, { allowHalfOpen: true, pauseOnConnect: true });
  const serve = async (client: Socket) => {
    client.on('error', () => {}); // a client that left while we connect: `close` follows and ends the matter
    client.setNoDelay(true);
    for (const target of targets()) {
      const inside = await connectTcp(target, connectTimeoutMs, clock).catch(() => undefined);
      if (inside === undefined) continue;
      if (client.destroyed) inside.destroy();
      else relayed.add(relaySockets(client, inside, clock, (closed) => relayed.delete(closed)));
      return;
    }
    abortSocket(client);
  };
  server.on('connection', (client) => void serve(client));
  server.on('error', (error) => log.warn({ err: error }, 'socket error on a published port'));
  return () => {
    server.close();
    for (const connection of relayed) connection.reset();
  };
}
