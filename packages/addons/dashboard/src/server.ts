import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { StatusError, statusErrors } from '@flotilla/api';
import { errorMessage, hasCode, type Logger } from '@flotilla/base';
import { ConnectionError } from '@flotilla/client';
import { createApp, rejectionCode, upgradeOf } from '@flotilla/http/server';
import { explainPlainHttp, listen, type ReloadingTls } from '@flotilla/process';
import { apiProxyRoutes, proxyToApi } from './api-proxy.ts';
import { bodyBytesMax } from './limits.ts';
import type { PageFiles } from './page-files.ts';
import { podPageNameOf, servePodPage, upgradePodPage } from './pod-pages/serve-pod-page.ts';
import { jsonHeaders, jsonRoutes, type RouteDeps } from './routes.ts';
import type { Upstream } from './upstream.ts';

export interface ServerOptions extends RouteDeps {
  readonly address: string;
  readonly port: number;
  readonly tls?: ReloadingTls | undefined;
  readonly upstream: Upstream;
  readonly log: Logger;
  readonly page: PageFiles;
  onListening(port: number): void;
}

/**
 * @returns a function that closes the server
 * @throws ConfigError when the port cannot be bound
 */
export async function serveDashboard(options: ServerOptions): Promise<() => Promise<void>> {
  const { address, port, tls, upstream, page, podPages, log } = options;
  const secure = tls && createTlsServer(tls.current());
  if (secure !== undefined) explainPlainHttp(secure);
  tls?.onChange((next) => secure?.setSecureContext(next));
  const server = secure ?? createServer();

  const app = createApp(server, {
    upgrades: true,
    // A pod's host name is a separate origin, on which no route of the dashboard may be reachable.
    divert(request, response) {
      const name = podPageNameOf(request);
      if (name === undefined) return false;
      const upgrade = upgradeOf(request);
      if (upgrade === undefined) servePodPage(podPages, name, request, response);
      else upgradePodPage(podPages, name, request, upgrade.socket, upgrade.head);
      return true;
    },
    onRequest({ raw, routeOptions }) {
      if (upgradeOf(raw) !== undefined && !apiProxyRoutes.includes(routeOptions.url ?? ''))
        throw statusErrors.badRequest('this path cannot be upgraded');
    },
    onError(error, { url, headers }, reply) {
      // A browser that opens a malformed URL gets the dashboard, which says that it has no such page.
      if (hasCode(error, 'FST_ERR_BAD_URL') && headers.accept?.includes('text/html'))
        return void page.send('/index.html', headers, reply.code(400));

      const expected = statusErrorOf(error);
      if (expected === undefined) log.warn({ err: error, url }, 'request failed');
      const { status } = expected ?? statusErrors.internalError('internal error in the dashboard; see its log');
      reply
        .code(status.code ?? 500)
        .headers(jsonHeaders)
        .send(status);
    },
  });

  // Respond with 405 instead of 404: a catch-all route matches every GET, so an unmatched request has the wrong method.
  app.setNotFoundHandler(() => {
    throw statusErrors.methodNotAllowed();
  });
  app.all('/healthz', (_request, reply) => reply.type('text/plain').send('ok'));
  for (const url of apiProxyRoutes) app.all(url, (request, reply) => proxyToApi(upstream, request, reply));
  app.register(async (scope) => jsonRoutes(scope, options));
  app.get<{ Params: { '*': string } }>('/*', (request, reply) => page.send(`/${request.params['*']}`, request.headers, reply));

  await app.ready();
  await listen(server, port, address);
  options.onListening((server.address() as AddressInfo).port); // The cast is safe, because it listens on TCP.
  return () => {
    tls?.close();
    return app.close();
  };
}

function statusErrorOf(error: unknown): StatusError | undefined {
  if (error instanceof StatusError) return error;
  if (error instanceof ConnectionError) return statusErrors.serviceUnavailable(`cannot reach an API server: ${error.message}`);
  const code = rejectionCode(error);
  if (code === 413) return statusErrors.requestEntityTooLarge(`limit is ${bodyBytesMax}`);
  return code === undefined ? undefined : new StatusError(code, 'BadRequest', errorMessage(error));
}
