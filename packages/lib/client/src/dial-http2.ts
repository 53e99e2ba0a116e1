import { type ClientHttp2Session, connect } from 'node:http2';
import { isIP } from 'node:net';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import type { Clock } from '@flotilla/base';
import { connectTimeoutMs, streamWindowBytes } from './limits.js';

/**
 * Opens an HTTP/2 connection and waits for the server's SETTINGS frame.
 * @returns undefined if the server supports only HTTP/1.1
 * @throws if the server is unreachable, fails TLS verification or times out
 */
export function dialHttp2(
  server: string,
  tls: ConnectionOptions,
  clock: Clock,
  timeoutMs = connectTimeoutMs,
): Promise<ClientHttp2Session | undefined> {
  const { hostname, port } = new URL(server);
  const host = hostname.replace(/^\[|\]$/g, '');
  const socket = connectTls({
    host,
    port: port === '' ? 443 : Number(port),
    ...(isIP(host) === 0 && { servername: host }),
    ...tls,
    ALPNProtocols: ['h2', 'http/1.1'],
  });
  return new Promise((resolve, reject) => {
    const cancel = clock.after(timeoutMs, () => socket.destroy(new Error(`connection timed out after ${timeoutMs} ms`)));
    const settle = (outcome: () => void) => {
      cancel();
      outcome();
    };
    socket.once('error', (error) => settle(() => reject(error)));
    socket.once('close', () => settle(() => reject(new Error('the connection was closed unexpectedly'))));
    socket.once('secureConnect', () => {
      if (socket.alpnProtocol !== 'h2') {
        settle(() => resolve(undefined));
        socket.destroy();
        return;
      }
      const session = sessionOver(socket, server);
      session.once('remoteSettings', () => settle(() => resolve(session)));
    });
  });
}

function sessionOver(socket: TLSSocket, server: string): ClientHttp2Session {
  socket.setNoDelay(true);
  const session = connect(server, {
    createConnection: () => socket,
    settings: { enablePush: false, initialWindowSize: streamWindowBytes },
  });
  session.on('error', () => session.destroy()); // The error can be dropped here, because each stream gets its own error event.
  return session;
}
