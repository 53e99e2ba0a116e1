import { statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { endSession } from '@flotilla/client/sign-in-link';
import { diagnoseCluster } from '@flotilla/why';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { ApiClients } from './api-clients.ts';
import { applicationRoutes } from './applications/routes.ts';
import { capacity } from './capacity.ts';
import { type ExplainPath, explain } from './explain.ts';
import { type FindingsPath, findings } from './findings.ts';
import { historyRoutes, namespaceSchema } from './history-routes.ts';
import type { KubeconfigSession } from './kubeconfig-session.ts';
import { callSupervisor } from './lab.ts';
import { bodyBytesMax } from './limits.ts';
import { findPodPort, type PortTarget, portTargetSchema } from './pod-pages/find-pod-port.ts';
import type { PodPages } from './pod-pages/pod-pages.ts';
import { raftMembers } from './raft.ts';
import { redeemSignInCode } from './sign-in.ts';
import { bearerOf } from './upstream.ts';
import { namespacesOf } from './user-scope.ts';
import { whileOpen } from './while-open.ts';

export interface RouteDeps {
  /** The dashboard's own client, which redeems sign-in links, dates revisions and lists namespaces. */
  readonly client: ApiClient;
  /** The clients of signed-in users. */
  readonly clients: ApiClients;
  readonly session: KubeconfigSession;
  readonly podPages: PodPages;
  readonly clusterName: string;
  /** Metrics URLs of the store members. */
  readonly storeUrls: readonly string[];
  /** Control socket of a local cluster's supervisor. */
  readonly supervisorSocket: string | undefined;
}

export const jsonHeaders = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };

/** The dashboard's own JSON API. Everything but `/sign-in` runs with the user's bearer token. */
export function jsonRoutes(app: FastifyInstance, deps: RouteDeps): void {
  const { client, session } = deps;
  app.addHook('onRequest', async (_request, reply) => void reply.headers(jsonHeaders));
  // Bodies are JSON regardless of their content type.
  app.removeAllContentTypeParsers();
  app.addContentTypeParser(
    '*',
    { parseAs: 'string', bodyLimit: bodyBytesMax },
    async (_request: FastifyRequest, text: string) => {
      try {
        return text === '' ? undefined : JSON.parse(text);
      } catch {
        throw statusErrors.badRequest('the request body is not valid JSON');
      }
    },
  );
  app.post<{ Body: { code?: unknown } }>('/sign-in', { schema: { body: { type: 'object' } } }, async ({ body: { code } }) => {
    if (typeof code !== 'string') throw statusErrors.unauthorized();
    const token = (await session.redeem(code)) ?? (await redeemSignInCode(client, code, client.clock.wallMs()));
    if (token === undefined) throw statusErrors.unauthorized();
    return { token };
  });
  app.register(async (scope) => userRoutes(scope, deps));
}

function tokenOf(request: FastifyRequest): string {
  const token = bearerOf(request.headers);
  if (token === undefined) throw statusErrors.unauthorized();
  return token;
}

function userRoutes(
  app: FastifyInstance,
  { client, clients, session, podPages, clusterName, storeUrls, supervisorSocket }: RouteDeps,
): void {
  app.decorateRequest('user');
  app.addHook('onRequest', async (request) => request.setDecorator('user', clients.of(tokenOf(request))));
  const user = (request: FastifyRequest) => request.getDecorator<ApiClient>('user');

  app.post<{ Body: PortTarget }>('/pod-pages', { schema: { body: portTargetSchema } }, async (request) => {
    const target = await findPodPort(user(request), request.body);
    // The link's session may have ended meanwhile, which `of` refuses.
    return podPages.open(clients.of(tokenOf(request)), target);
  });
  app.post('/sign-out', async (request) => {
    podPages.endOf(user(request));
    session.end(tokenOf(request));
    await endSession(user(request), tokenOf(request));
    return {};
  });
  app.get('/cluster', async (request) => {
    await user(request).request({ method: 'GET', path: '/api' }); // checks the token
    return { name: clusterName };
  });
  app.get('/capacity', (request) => capacity(user(request)));
  app.get('/scope', async (request) => ({ namespaces: await namespacesOf(user(request), client) }));
  historyRoutes(app, client, user);
  app.get('/raft/members', (request) => raftMembers(storeUrls, user(request)));

  const openPorts = new Set<string>();
  applicationRoutes(app, user, openPorts);
  app.get<{ Params: ExplainPath }>('/why/:plural/:namespace/:name', (request) => explain(request.params, user(request)));
  app.get<{ Querystring: { namespace?: string } }>(
    '/findings',
    { schema: { querystring: { type: 'object', properties: { namespace: namespaceSchema } } } },
    (request, reply) => diagnoseCluster(whileOpen(user(request), reply), { openPorts, namespace: request.query.namespace }),
  );
  app.get<{ Params: FindingsPath; Querystring: { placement?: string } }>(
    '/findings/:group(^[a-z0-9][a-z0-9.-]*$)/:version(^[a-z0-9]+$)/:plural(^[a-z0-9-]+$)/:namespace(^[a-z0-9-]+$)/:name(^.+$)',
    (request, reply) =>
      findings(request.params, whileOpen(user(request), reply), openPorts, request.query.placement !== undefined),
  );

  if (supervisorSocket !== undefined) {
    const lab = (request: FastifyRequest, path: string) => callSupervisor(supervisorSocket, request.method, path, user(request));
    app.post('/lab/undo', (request) => lab(request, '/undo'));
    for (const kind of ['processes', 'hosts']) {
      app.get(`/lab/${kind}`, { exposeHeadRoute: false }, (request) => lab(request, `/${kind}`));
      app.post<{ Params: { name: string; action: string } }>(
        `/lab/${kind}/:name(^[\\w.-]+$)/:action(^start$|^stop$|^restart$|^kill$|^pause$|^slow$|^resume$|^cut$|^join$)`,
        (request) => lab(request, `/${kind}/${request.params.name}/${request.params.action}`),
      );
    }
  }

  // Without these routes, unknown paths would get index.html.
  const notFound = () => Promise.reject(statusErrors.notFoundPath());
  app.get('/why/*', notFound).get('/findings/*', notFound).all('/lab/*', notFound);
}
