import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server, createSecureServer, type Http2SecureServer, type Http2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, Server as TlsServer } from 'node:tls';
import type { Clock } from '@flotilla/base';
import { listen, type ReloadingTls } from '@flotilla/process';
import { hasHttp2Preface } from './cleartext-http2.js';
import { divertConnections } from './divert-connections.js';
import { GatewayRequest, upgradeExchange } from './forward/upgrade.js';
import type { Gateway } from './gateway.js';
import { drainMs, headBytesMax, idleTimeoutMs, keepAliveMs } from './limits.js';
import type { Entry } from './routing/rule.js';
import { lacksServerName } from './tls/client-hello.js';

/** The gateway's own certificate, for hosts without one. */
export interface DefaultCertificate {
  readonly tls: ReloadingTls;
  context(): SecureContext;
}

export function defaultCertificate(tls: ReloadingTls): DefaultCertificate {
  let context = createSecureContext(tls.current());
  tls.onChange((next) => {
    context = createSecureContext(next);
  });
  return { tls, context: () => context };
}

export interface ServerOptions {
  readonly address: string;
  readonly port: number;
  readonly entry: Entry;
  readonly fallback: DefaultCertificate | undefined;
  certificateFor(host: string): SecureContext | undefined;
  readonly clock: Clock;
}

/** Stops accepting connections, and drains the requests in flight. */
export type StopServer = () => Promise<void>;

/** The HTTP/1.1 server's limits. `requestTimeout` is disabled, because `Relay` times out requests that make no progress. */
const http1Limits = {
  maxHeaderSize: headBytesMax,
  requestTimeout: 0,
  headersTimeout: idleTimeoutMs,
  keepAliveTimeout: keepAliveMs,
};

/**
 * Starts a server for HTTP/1.1 and HTTP/2 on one port.
 * @throws ConfigError if the port is in use
 */
export async function startServer(gateway: Gateway, options: ServerOptions): Promise<StopServer> {
  const { address, port, entry, clock } = options;
  const http2 = entry.scheme === 'https' ? createTlsServer(options) : createHttp2Server();
  // The cast is safe, because with `allowHTTP1` the HTTP/2 server emits the events used here.
  let server = http2 as unknown as Server;
  const onRequest = (request: IncomingMessage, response: ServerResponse) => void gateway.serve({ request, response }, entry);
  server.on('request', onRequest);
  if (entry.scheme === 'http') {
    server = createServer({ ...http1Limits, keepAlive: true, IncomingMessage: GatewayRequest }, onRequest);
    divertConnections(server, http2, hasHttp2Preface);
  }
  server.maxHeadersCount = 0; // by default, Node.js silently drops the headers beyond a count; `maxHeaderSize` still applies
  server.on('upgrade', (request, _socket, head) => {
    const exchange = upgradeExchange(request, head);
    if (exchange !== undefined) void gateway.serve(exchange, entry);
  });
  const sessions = new Set<Http2Session>();
  http2.on('session', (session: Http2Session) => {
    sessions.add(session);
    session.once('close', () => sessions.delete(session));
  });
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  await listen(server, port, address);
  return async () => {
    for (const session of sessions) session.close();
    for (const socket of sockets) if (socket.bytesRead === 0) socket.destroy();
    const cancel = clock.after(drainMs, () => {
      for (const socket of sockets) socket.destroy();
    });
    await new Promise((resolve) => server.close(resolve));
    cancel();
  };
}

/**
 * Node.js adds the certificate from `SNICallback` to the server's own instead of replacing it, so
 * an ECDSA default would win over a host's RSA certificate. This server therefore has none, and a
 * second one does the handshake with clients that send no SNI.
 */
function createTlsServer({ fallback, certificateFor }: ServerOptions): Http2SecureServer {
  const server = createSecureServer({
    SNICallback: (host, answer) => answer(null, certificateFor(host) ?? fallback?.context()),
    allowHTTP1: true,
    noDelay: true,
    keepAlive: true,
    Http1IncomingMessage: GatewayRequest,
  });
  const withoutSni = new TlsServer({ ...fallback?.tls.current(), ALPNProtocols: ['h2', 'http/1.1'] });
  withoutSni.on('secureConnection', (socket) => server.emit('secureConnection', socket));
  withoutSni.on('tlsClientError', (_error, socket) => socket.destroy());
  divertConnections(server, withoutSni, lacksServerName);
  return Object.assign(server, http1Limits); // the HTTP/1.1 fallback reads the limits from the server, not from the options
}
