import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { StatusError, statusErrors } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { listen, type ReloadingTls, requestUrl } from '@flotilla/process';
import { answerJson, answerStatus, readJson } from './answers.js';
import type { ApiClients } from './api-clients.js';
import { capacity } from './capacity.js';
import { explain } from './explain.js';
import { findings } from './findings.js';
import { forward } from './forward.js';
import { forwardUpgrade } from './forward-upgrade.js';
import { askLab } from './lab.js';
import type { PageFiles } from './page-files.js';
import { findPodPort } from './pod-pages/find-pod-port.js';
import type { PodPages } from './pod-pages/pod-pages.js';
import { podPageNameOf, servePodPage, upgradePodPage } from './pod-pages/serve-pod-page.js';
import { raftMembers } from './raft.js';
import { redeem } from './sign-in.js';
import { apiPathOf, type Upstream } from './upstream.js';

export interface ServerOptions {
  readonly address: string;
  readonly port: number;
  readonly tls?: ReloadingTls | undefined;
  readonly upstream: Upstream;
  /** This process' own, for sign-in links alone. */
  readonly client: ApiClient;
  /** Those of the people who look. */
  readonly clients: ApiClients;
  readonly log: Logger;
  readonly page: PageFiles;
  readonly podPages: PodPages;
  /** Where store members tell about themselves. */
  readonly storeUrls: readonly string[];
  /** Of the supervisor of a local cluster. */
  readonly supervisorSocket: string | undefined;
}

/** @returns how to close it @throws ConfigError when the port cannot be bound */
export async function serveDashboard(options: ServerOptions): Promise<() => Promise<void>> {
  const { address, port, tls, upstream, podPages, log } = options;
  const openPorts = new Set<string>();
  const handle = (request: IncomingMessage, response: ServerResponse) => {
    const name = podPageNameOf(request);
    if (name !== undefined) {
      servePodPage(podPages, name, request, response);
      return;
    }
    if (apiPathOf(request.url ?? '') !== undefined) {
      forward(upstream, request, response);
      return;
    }
    answer(options, openPorts, request, response).catch((error: unknown) => {
      if (!(error instanceof StatusError)) log.warn({ err: error, url: request.url }, 'request failed');
      if (response.headersSent) response.destroy();
      else
        answerStatus(
          response,
          error instanceof StatusError ? error : statusErrors.internalError('internal error in the dashboard; see its log'),
        );
    });
  };
  const server: Server = tls === undefined ? createServer(handle) : createTlsServer(tls.current(), handle);
  tls?.onChange((next) => (server as ReturnType<typeof createTlsServer>).setSecureContext(next)); // made with it
  const upgraded = new Set<Duplex>();
  server.on('upgrade', (request, socket, head) => {
    upgraded.add(socket);
    socket.once('close', () => upgraded.delete(socket));
    const name = podPageNameOf(request);
    if (name !== undefined) upgradePodPage(podPages, name, request, socket, head);
    else if (apiPathOf(request.url ?? '') === undefined) socket.destroy();
    else forwardUpgrade(upstream, request, socket, head);
  });
  await listen(server, port, address);
  return () =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
      for (const socket of upgraded) socket.destroy();
      tls?.close();
    });
}

async function answer(
  options: ServerOptions,
  openPorts: Set<string>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { client, clients, page, podPages } = options;
  const { pathname } = requestUrl(request);
  if (pathname === '/healthz') {
    response.writeHead(200, { 'content-type': 'text/plain' }).end('ok');
  } else if (pathname === '/sign-in' && request.method === 'POST') {
    const { code } = await readJson(request);
    const token = await redeem(client, String(code), client.clock.wallMs());
    if (token === undefined) throw statusErrors.unauthorized();
    answerJson(response, 200, { token });
  } else if (pathname === '/pod-pages' && request.method === 'POST') {
    const person = clients.of(tokenOf(request));
    answerJson(response, 200, podPages.open(person, await findPodPort(person, await readJson(request))));
  } else if (pathname === '/pod-pages' && request.method === 'DELETE') {
    podPages.endOf(clients.of(tokenOf(request)));
    answerJson(response, 200, {});
  } else if (pathname.startsWith('/lab/')) {
    answerJson(response, 200, await askLab(request, options.supervisorSocket, clients.of(tokenOf(request))));
  } else if (request.method !== 'GET' && request.method !== 'HEAD') {
    throw statusErrors.methodNotAllowed();
  } else if (pathname.startsWith('/why/')) {
    answerJson(response, 200, await explain(pathname, clients.of(tokenOf(request))));
  } else if (pathname === '/findings' || pathname.startsWith('/findings/')) {
    answerJson(response, 200, await findings(requestUrl(request), clients.of(tokenOf(request)), openPorts));
  } else if (pathname === '/capacity') {
    answerJson(response, 200, await capacity(clients.of(tokenOf(request))));
  } else if (pathname === '/raft/members') {
    answerJson(response, 200, await raftMembers(options.storeUrls, clients.of(tokenOf(request))));
  } else {
    page.answer(request, response, pathname);
  }
}

/** @throws StatusError Unauthorized */
function tokenOf({ headers }: IncomingMessage): string {
  const token = /^Bearer (\S+)$/i.exec(headers.authorization ?? '')?.[1];
  if (token === undefined) throw statusErrors.unauthorized();
  return token;
}
