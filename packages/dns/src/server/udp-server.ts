import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import type { Logger } from '@flotilla/base';
import { listenError } from '@flotilla/process';
import type { Responder } from './responder.js';

export interface DnsServer {
  close(): Promise<void>;
}

/** What the kernel holds while this process is busy: some thousand questions. */
const receiveBufferBytes = 4 * 1_048_576;

/** Answers datagrams. @throws ConfigError when the port cannot be bound */
export async function serveUdp(address: string, port: number, responder: Responder, log: Logger): Promise<DnsServer> {
  const family = isIPv6(address) ? 6 : 4;
  const socket = createSocket({
    type: `udp${family}`,
    recvBufferSize: receiveBufferBytes,
    // Answers go to addresses; Node.js would look each of them up all the same.
    lookup: (host, _options, found) => found(null, host, family),
  });
  socket.on('message', (bytes, client) => {
    const response = responder.respond(bytes);
    if (response instanceof Promise) void response.then((later) => open && socket.send(later, client.port, client.address));
    else if (response !== undefined) socket.send(response, client.port, client.address);
  });
  let open = true;
  try {
    const listening = once(socket, 'listening'); // may happen within `bind`
    socket.bind(port, address);
    await listening;
  } catch (error) {
    throw listenError(error, address, port, 'udp');
  }
  // Of a response that cannot be sent: its client may be gone.
  socket.on('error', (error) => log.debug({ err: error }, 'UDP socket error'));
  return {
    close: () => {
      open = false;
      return new Promise((resolve) => socket.close(() => resolve()));
    },
  };
}
