import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Logger } from '@flotilla/base';
import { ConfigError, type HealthCheck, listen, type Metrics, metricsText, requestUrl, runChecks } from '@flotilla/process';
import type { Address } from './address.js';
import type { Stats } from './stats.js';
import { renderPage } from './stats-page.js';

export interface Login {
  readonly user: string;
  readonly password: string;
}

/** A section of haproxy.cfg that serves `stats uri` or `monitor-uri`. */
export interface StatsListener {
  readonly address: Address;
  readonly uri: string | undefined;
  /** With none, the page is public. */
  readonly logins: readonly Login[];
  readonly refreshMs: number | undefined;
  readonly monitorUri: string | undefined;
}

/** @param text `user:password` @throws ConfigError */
export function readLogin(where: string, text: string): Login {
  const colon = text.indexOf(':');
  if (colon < 1) throw new ConfigError(`${where}: want user:password`);
  return { user: text.slice(0, colon), password: text.slice(colon + 1) };
}

export interface StatsServerDeps {
  readonly read: () => Stats;
  readonly checks: Readonly<Record<string, HealthCheck>>;
  readonly metrics: Metrics;
  readonly log: Logger;
  /** Who may see numbers; health is for everybody. */
  readonly login?: Login | undefined;
}

export interface StatsServer {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Serves `/` (HTML), `/stats.json`, `/metrics`, `/healthz`, `/livez` and `/readyz`.
 * @throws ConfigError when the address cannot be bound
 */
export function serveStats(address: Address, deps: StatsServerDeps): Promise<StatsServer> {
  return serve(address, deps.log, (request, response) => answer(request, response, deps));
}

/** Serves only what the section names. As in HAProxy, `stats uri` is a prefix, and any other path gets 503. @throws ConfigError */
export function serveStatsListener(
  listener: StatsListener,
  { read, log }: Pick<StatsServerDeps, 'read' | 'log'>,
): Promise<StatsServer> {
  const { address, uri, logins, refreshMs, monitorUri } = listener;
  return serve(address, log, async (request, response) => {
    const { url = '' } = request;
    if (url === monitorUri) return reply(response, 200, 'text/plain', 'ok\n');
    if (uri === undefined || !url.startsWith(uri)) return reply(response, 503, 'text/plain', 'no server for this path\n');
    if (!mayRead(request, logins)) return askForLogin(response);
    if (/;(csv|json|typed)/.test(url))
      return reply(response, 501, 'text/plain', 'only HTML is served here; --stats-address has JSON\n');
    return reply(response, 200, 'text/html; charset=utf-8', renderPage(read(), refreshMs, false));
  });
}

async function serve(
  address: Address,
  log: Logger,
  respond: (request: IncomingMessage, response: ServerResponse) => Promise<void>,
): Promise<StatsServer> {
  const server = createServer((request, response) => {
    respond(request, response).catch((error) => {
      log.warn({ err: error, url: request.url }, 'stats request failed');
      response.destroy();
    });
  });
  await listen(server, address.port, address.host);
  return {
    port: (server.address() as AddressInfo).port, // a TCP server has no other kind
    close() {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

async function answer(request: IncomingMessage, response: ServerResponse, deps: StatsServerDeps): Promise<void> {
  const url = requestUrl(request);
  if (request.method !== 'GET' && request.method !== 'HEAD') return reply(response, 405, 'text/plain', 'method not allowed\n');
  if (!/^\/(healthz|livez|readyz)$/.test(url.pathname) && !mayRead(request, deps.login === undefined ? [] : [deps.login]))
    return askForLogin(response);
  switch (url.pathname) {
    case '/':
      return reply(response, 200, 'text/html; charset=utf-8', renderPage(deps.read()));
    case '/stats.json':
      return reply(response, 200, 'application/json', `${JSON.stringify(deps.read(), undefined, 2)}\n`);
    case '/metrics':
      return reply(response, 200, deps.metrics.registry.contentType, await metricsText(deps.metrics));
    case '/healthz':
    case '/livez':
    case '/readyz': {
      // Only readiness depends on the backends: restarting a balancer does not mend an API server.
      const checks = url.pathname === '/readyz' ? deps.checks : {};
      const report = await runChecks(checks, url.pathname.slice(1), '', url.searchParams);
      return reply(response, report.code, 'text/plain; charset=utf-8', report.text);
    }
    default:
      return reply(response, 404, 'text/plain', '404 page not found\n');
  }
}

function mayRead({ headers }: IncomingMessage, logins: readonly Login[]): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  const matches = ({ user, password }: Login) =>
    timingSafeEqual(hash(headers.authorization ?? ''), hash(`Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`));
  return logins.length === 0 || logins.some(matches);
}

function askForLogin(response: ServerResponse): void {
  response.setHeader('www-authenticate', 'Basic realm="Load balancer"');
  reply(response, 401, 'text/plain', 'login required\n');
}

function reply(response: ServerResponse, code: number, contentType: string, text: string): void {
  response
    .writeHead(code, { 'content-type': contentType, 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' })
    .end(text);
}
