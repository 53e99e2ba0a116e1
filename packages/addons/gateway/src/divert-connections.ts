import { Server as HttpServer } from 'node:http';
import type { Server, Socket } from 'node:net';
import { idleTimeoutMs } from './limits.js';

/**
 * Hands some connections of a server to another one, according to their first bytes.
 * @param matches returns undefined while it needs more bytes
 */
export function divertConnections(from: Server, to: Server, matches: (start: Buffer) => boolean | undefined): void {
  const listeners = from.listeners('connection');
  from.removeAllListeners('connection');
  from.on('connection', (socket: Socket) => {
    let start = Buffer.alloc(0);
    const close = () => socket.destroy();
    const onData = (chunk: Buffer) => {
      start = Buffer.concat([start, chunk]);
      const isMatch = matches(start);
      if (isMatch === undefined) return;
      socket.pause().setTimeout(0).off('data', onData).off('timeout', close).off('end', close).unshift(start);
      if (isMatch) return void to.emit('connection', socket);
      for (const listener of listeners) listener.call(from, socket);
      // Only an HTTP/1.1 server needs the socket resumed. TLS and HTTP/2 servers read the buffered bytes themselves.
      if (from instanceof HttpServer) socket.resume();
    };
    socket.setTimeout(idleTimeoutMs, close).on('error', close).on('end', close).on('data', onData);
  });
}
