import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createSecureServer, type Http2Session } from 'node:http2';
import { createSecureContext } from 'node:tls';
import type { Clock } from '@flotilla/base';
import { listen, type ReloadingTls } from '@flotilla/process';
import { GatewayRequest, upgradeExchange } from './forward/upgrade.js';
import type { Gateway } from './gateway.js';
import { drainMs, headBytesMax, idleTimeoutMs, keepAliveMs } from './limits.js';
import type { Certificates } from './tls/certificates.js';

export interface ServerOptions {
  readonly address: string;
  readonly httpPort: number;
  readonly httpsPort: number;
  /** For hosts without a certificate of their own; without it, there is no HTTPS server. */
  readonly tls: ReloadingTls | undefined;
  readonly certificates: Certificates;
  readonly clock: Clock;
}

/** No limit on a whole request: `Relay` times out those that make no progress. */
const http1Limits = {
  maxHeaderSize: headBytesMax,
  requestTimeout: 0,
  headersTimeout: idleTimeoutMs,
  keepAliveTimeout: keepAliveMs,
};

type Listening = Pick<Server, 'listen' | 'close' | 'once' | 'on'>;

/**
 * Starts the HTTP/1.1 server and, with TLS, the HTTPS server, which also supports HTTP/2.
 * @returns a function that stops accepting connections and drains requests in flight
 * @throws ConfigError if a port is in use
 */
export async function startServers(gateway: Gateway, options: ServerOptions): Promise<() => Promise<void>> {
  const { address, httpPort, httpsPort, tls, certificates, clock } = options;
  const http = createServer({ ...http1Limits, keepAlive: true, IncomingMessage: GatewayRequest });
  const sessions = new Set<Http2Session>();
  const servers: [Listening, number][] = [[http, httpPort]];
  if (tls !== undefined) {
    const { cert, key } = tls.current();
    let ownContext = createSecureContext({ cert, key });
    tls.onChange((next) => {
      ownContext = createSecureContext({ cert: next.cert, key: next.key });
    });
    const SNICallback = (host: string, answer: (error: Error | null, context: typeof ownContext) => void) =>
      answer(null, certificates.find(host) ?? ownContext);
    const https = createSecureServer({
      cert,
      key,
      SNICallback,
      allowHTTP1: true,
      noDelay: true,
      keepAlive: true,
      Http1IncomingMessage: GatewayRequest,
    });
    Object.assign(https, http1Limits); // its HTTP/1.1 fallback reads these from the server, not from the options
    https.on('session', (session) => {
      sessions.add(session);
      session.once('close', () => sessions.delete(session));
    });
    servers.push([https as unknown as Listening, httpsPort]); // compatible in the methods used here
  }
  const sockets = new Set<{ destroy(): void }>();
  for (const [server, port] of servers) {
    server.on('request', (request: IncomingMessage, response: ServerResponse) => void gateway.serve({ request, response }));
    server.on('upgrade', (request, _socket, head) => {
      const exchange = upgradeExchange(request, head);
      if (exchange !== undefined) void gateway.serve(exchange);
    });
    server.on('connection', (socket) => {
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
    });
    await listen(server, port, address);
  }
  return async () => {
    tls?.close();
    for (const session of sessions) session.close();
    const cancel = clock.after(drainMs, () => {
      for (const socket of sockets) socket.destroy();
    });
    await Promise.all(servers.map(([server]) => new Promise((resolve) => server.close(resolve))));
    cancel();
  };
}
