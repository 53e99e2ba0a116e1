import { type IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { errorMessage, type Logger } from '@flotilla/base';
import { listen, type ReloadingTls, requestUrl, type TlsPolicy } from '@flotilla/process';
import type { Tracer } from '@flotilla/tracing';
import { requestHeaderBytesMax } from '../limits.js';
import type { Access } from './access/access.js';
import { HttpError } from './http-error.js';
import type { UpgradeRequest } from './streams/upgrade.js';

export interface Route {
  /** Matches the whole path; groups are the parameters. */
  readonly path: RegExp;
  /** Answered whoever asks. */
  readonly anonymous?: boolean;
  /** GET and HEAD when missing. */
  readonly methods?: readonly string[];
  handle(request: RouteRequest, response: ServerResponse): Promise<void>;
  /** Takes over the connection of a request that asks to leave HTTP, until it ends. What it throws before it has answered becomes the answer. */
  upgrade?(request: RouteRequest, upgrade: UpgradeRequest): Promise<void>;
}

export interface RouteRequest {
  readonly method: string;
  readonly parameters: readonly string[];
  readonly query: URLSearchParams;
  /** Aborts when the client has gone. */
  readonly signal: AbortSignal;
}

export interface KubeletServerOptions {
  readonly address: string;
  readonly port: number;
  readonly tls: ReloadingTls;
  readonly tlsPolicy?: TlsPolicy;
  readonly routes: readonly Route[];
  readonly access: Pick<Access, 'check'>;
  /** Absent: nothing is traced. */
  readonly tracer?: Tracer | undefined;
  readonly log: Logger;
}

export interface RunningServer {
  readonly port: number;
  close(): Promise<void>;
}

/** The kubelet's HTTPS API. @throws ConfigError when the port is taken */
export async function startServer(options: KubeletServerOptions): Promise<RunningServer> {
  const { tls } = options;
  const server = createServer(
    {
      ...tlsOptions(tls),
      ...options.tlsPolicy,
      requestCert: true,
      rejectUnauthorized: false,
      maxHeaderSize: requestHeaderBytesMax,
    },
    (request, response) => void respond(options, request, response),
  );
  tls.onChange(() => server.setSecureContext({ ...tlsOptions(tls), ...options.tlsPolicy }));
  const upgraded = new Set<Duplex>();
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    upgraded.add(socket);
    socket.once('close', () => upgraded.delete(socket));
    socket.on('error', () => socket.destroy());
    void respondToUpgrade(options, { request, socket, head });
  });
  await listen(server, options.port, options.address);
  const bound = server.address();
  return {
    port: typeof bound === 'object' && bound !== null ? bound.port : options.port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
        for (const socket of upgraded) socket.destroy();
      }),
  };
}

async function respond(options: KubeletServerOptions, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const gone = new AbortController();
  response.on('close', () => gone.abort());
  try {
    const { route, routeRequest } = await admit(options, request, gone.signal);
    const work = () => route.handle(routeRequest, response);
    await (route.anonymous === true ? work() : traced(options.tracer, request, work));
  } catch (error) {
    fail(options.log, request, response, error);
  }
}

async function respondToUpgrade(options: KubeletServerOptions, upgrade: UpgradeRequest): Promise<void> {
  const { request, socket } = upgrade;
  const gone = new AbortController();
  socket.once('close', () => gone.abort());
  try {
    const { route, routeRequest } = await admit(options, request, gone.signal);
    if (route.upgrade === undefined) throw new HttpError(400, 'this path cannot be upgraded');
    await traced(options.tracer, request, async () => route.upgrade?.(routeRequest, upgrade));
  } catch (error) {
    const response = new ServerResponse(request);
    response.assignSocket(socket as TLSSocket); // an HTTPS server's sockets are TLS sockets
    response.shouldKeepAlive = false;
    response.once('finish', () => socket.end());
    fail(options.log, request, response, error);
  }
}

/** A span for a request whose sender may; Kubernetes' kubelet names it by the path, too. */
function traced(
  tracer: Tracer | undefined,
  { method, url = '/', headers }: IncomingMessage,
  work: () => Promise<void>,
): Promise<void> {
  if (tracer === undefined) return work();
  const attributes = { 'http.method': method, 'http.target': url, 'user_agent.original': headers['user-agent'] };
  const traceparent = [headers['traceparent']].flat()[0];
  return tracer.serve(url.replace(/\?.*$/, ''), traceparent, { kind: 'server', attributes }, work);
}

/** Finds what a request is for, once it is known that its sender may. @throws HttpError */
async function admit({ routes, access }: KubeletServerOptions, request: IncomingMessage, signal: AbortSignal) {
  const url = requestUrl(request);
  const found = routes.map((route) => ({ route, match: route.path.exec(url.pathname) })).find(({ match }) => match !== null);
  if (found?.route.anonymous !== true) await access.check(request, url.pathname);
  if (found === undefined || found.match === null) throw new HttpError(404, '404 page not found');
  if (!(found.route.methods ?? reading).includes(request.method ?? '')) throw new HttpError(405, 'Method Not Allowed');
  const parameters = found.match.slice(1).map((text) => decodeURIComponent(text));
  return {
    route: found.route,
    routeRequest: { method: request.method ?? '', parameters, query: url.searchParams, signal } satisfies RouteRequest,
  };
}

const reading: readonly string[] = ['GET', 'HEAD'];

function fail(log: Logger, request: IncomingMessage, response: ServerResponse, error: unknown): void {
  const code = error instanceof HttpError ? error.code : error instanceof URIError ? 400 : 500;
  if (code === 500) log.error({ err: error, path: request.url }, 'request failed');
  if (response.headersSent) {
    response.destroy();
    return;
  }
  response.writeHead(code, { 'content-type': 'text/plain; charset=utf-8' });
  response.end(`${errorMessage(error)}\n`);
}

function tlsOptions(tls: ReloadingTls): { cert: Buffer; key: Buffer; ca?: Buffer } {
  const { cert, key, ca } = tls.current();
  return { cert, key, ...(ca !== undefined && { ca }) };
}
