import { once } from 'node:events';
import { Agent, type AgentOptions } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { connect, isIP, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { type Clock, networkErrorText, urlHost } from '@flotilla/base';
import { connectTimeoutError, connectToHost, trustedCas } from '@flotilla/system';
import type { buildConnector } from 'undici';
import type { SlowHandshakes } from './slow-handshakes.ts';
import { hostAndPort, openTunnel, ProxyError, portOf, sendConnect } from './tunnel.ts';

/** The defaults of Go's HTTP client. */
export const dialDefaults = { timeoutMs: 30_000, keepAliveMs: 30_000 };

const timers: Pick<Clock, 'after'> = {
  after(delayMs, fn) {
    const timer = setTimeout(fn, delayMs);
    return () => clearTimeout(timer);
  },
};

/** One way to a server. Without fields, it is a direct connection. */
export interface Route {
  readonly proxy?: URL | undefined;
  /** The path of a Unix socket that serves HTTP CONNECT, and leads to the proxy or server from an isolated network namespace. */
  readonly socketPath?: string | undefined;
}

/** Returns the routes to try for a URL, in order. The next one is read only after one has failed. */
export type Router = (url: URL) => Iterable<Route> | Promise<Iterable<Route>>;

export interface DialOptions {
  /** Without it, connections are direct. */
  readonly router?: Router | undefined;
  /** For `https:` URLs. The certificate must match `servername`, or else the URL's host. */
  readonly tls?: ConnectionOptions;
  /** The limit for one route, from the name lookup to the end of the TLS handshake. */
  readonly timeoutMs?: number;
  /** Extends `timeoutMs` for the TLS handshake. An unreachable server still fails on time. */
  readonly slowHandshakes?: SlowHandshakes | undefined;
  /** The clock for `timeoutMs`, if it is not the system's. */
  readonly clock?: Clock;
  /** The idle time before a TCP keepalive probe. */
  readonly keepAliveMs?: number;
}

/**
 * Connects to a URL's server, with TLS if the URL is `https:`. TLS is end-to-end, even through a proxy.
 * @throws the first route's error if no route leads to the server: ProxyError, or an error of `node:net`; or a TLS error
 */
export async function dial(url: URL, options: DialOptions): Promise<Socket> {
  const { clock = timers, slowHandshakes } = options;
  const failures: unknown[] = [];
  for (const route of options.router === undefined ? [{}] : await options.router(url)) {
    const deadline = new AbortController();
    const expire = () => deadline.abort(connectTimeoutError({ host: urlHost(url), port: portOf(url) }));
    const timeoutMs = options.timeoutMs ?? dialDefaults.timeoutMs;
    const extensionMs = slowHandshakes?.extensionMs(url) ?? 0;

    let socket: Socket | undefined;
    let isExtended = false;
    let cancel = clock.after(timeoutMs, () => {
      isExtended = socket !== undefined && extensionMs > 0;
      if (isExtended) cancel = clock.after(extensionMs, expire);
      else expire();
    });

    try {
      socket = await follow(route, url, options, deadline.signal).catch((error: unknown) => void failures.push(error));
      if (socket === undefined) continue;
      const secured = await secure(socket, url, options.tls, deadline.signal);
      if (!isExtended) slowHandshakes?.wasQuick(url);
      return secured;
    } catch (error) {
      if (deadline.signal.aborted) slowHandshakes?.timedOut(url, timeoutMs, extensionMs);
      throw error;
    } finally {
      cancel();
    }
  }
  throw failures[0];
}

/** Connects to the proxy itself, with TLS if its URL is `https:`. The server's CA is trusted for it too, as in Go. */
export async function dialProxy(proxy: URL, route: Route, options: DialOptions): Promise<Socket> {
  const router = () => [{ ...route, proxy: undefined }];
  return dial(proxy, { ...options, router, tls: proxyTls(proxy, options) }).catch((error: unknown) => {
    throw new ProxyError(`proxyconnect tcp: ${networkErrorText(error, hostAndPort(proxy))}`, { cause: error });
  });
}

function proxyTls(proxy: URL, { tls }: DialOptions): ConnectionOptions {
  return proxy.protocol === 'https:' ? { ca: [...trustedCas(), ...[tls?.ca ?? []].flat()] } : {};
}

/** Opens a byte stream to the URL's server. */
async function follow(route: Route, url: URL, options: DialOptions, signal: AbortSignal): Promise<Socket> {
  const { proxy, socketPath } = route;
  if (proxy !== undefined) {
    const socket = await dialProxy(proxy, route, options);
    return handshake(socket, signal, () => openTunnel(socket, proxy, url)).catch((error: unknown) => {
      const what = `proxy ${hostAndPort(proxy)} did not connect to ${hostAndPort(url)}`;
      throw new ProxyError(`${what}: ${signal.aborted ? 'i/o timeout' : networkErrorText(error)}`);
    });
  }
  if (socketPath !== undefined) {
    const socket = connect(socketPath);
    return handshake(socket, signal, async () => {
      const { code, status, text } = await sendConnect(socket, url);
      if (code !== 200) throw new ProxyError(text || `proxy ${socketPath}: ${status}`);
    });
  }
  const socket = await connectToHost({ host: urlHost(url), port: portOf(url) }, signal);
  socket.allowHalfOpen = false;
  return socket.setKeepAlive(true, options.keepAliveMs ?? dialDefaults.keepAliveMs);
}

async function secure(socket: Socket, url: URL, tls: ConnectionOptions | undefined, signal: AbortSignal): Promise<Socket> {
  if (url.protocol !== 'https:') return socket;
  const name = tls?.servername ?? urlHost(url);
  // SNI cannot carry an address. Node.js then verifies the certificate against `host`.
  const identity = { host: name || urlHost(url), servername: isIP(name) === 0 ? name : '' };
  try {
    const secured = connectTls({ ALPNProtocols: ['http/1.1'], ...tls, ...identity, socket });
    return await handshake(secured, signal, () => once(secured, 'secureConnect'));
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** Runs a handshake on the socket, and destroys the socket if that fails or the signal aborts. */
function handshake(socket: Socket, signal: AbortSignal, run: () => Promise<unknown>): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const fail = (error: unknown) => {
      socket.destroy();
      reject(error);
    };
    const abort = () => fail(signal.reason);
    // The listener stays, so that an error before the caller has attached its own cannot end the process.
    socket.on('error', reject);
    if (signal.aborted) return abort();
    signal.addEventListener('abort', abort);
    void run()
      .then(() => resolve(socket), fail)
      .finally(() => signal.removeEventListener('abort', abort));
  });
}

/** Adapts a dial function to undici's `connect` option. */
export function connectorOf(dialUrl: (url: URL) => Promise<Socket>): buildConnector.connector {
  return ({ protocol, hostname, port }, callback) => {
    const host = isIP(hostname) === 6 ? `[${hostname}]` : hostname;
    void dialUrl(new URL(`${protocol}//${host}:${port}`)).then(
      (socket) => callback(null, socket),
      (error: Error) => callback(error, null),
    );
  };
}

/** An agent for `node:http`, `node:https` and `ws` whose connections lead to one server. */
export function nodeAgent(server: URL, options: DialOptions, agentOptions: AgentOptions = {}): Agent {
  const agent = new (server.protocol === 'https:' ? HttpsAgent : Agent)(agentOptions);
  const createConnection = (_: unknown, callback: (error: Error | null, socket?: Duplex) => void) => {
    void dial(server, options).then((socket) => callback(null, socket), callback);
  };
  return Object.assign(agent, { createConnection });
}
