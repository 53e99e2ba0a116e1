import type { ApiClient } from '@flotilla/client';
import { closeSignal } from '@flotilla/http/server';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { whileOpen } from '../while-open.ts';
import type { Application } from './report-types.ts';

const namespace = { type: 'string', pattern: '^[a-z0-9][a-z0-9-]{0,62}$' };
const name = { type: 'string', pattern: '^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$' };
const schemaOf = (properties: object, required: readonly string[]) => ({
  schema: { querystring: { type: 'object', properties, required } },
});

/** Loaded on demand, so that a dashboard without visitors stays small. */
const reports = () => import('./report.ts');

/**
 * @param user returns the client with the request's credentials
 * @param openPorts the ports that `why` has found open
 */
export function applicationRoutes(
  app: FastifyInstance,
  user: (request: FastifyRequest) => ApiClient,
  openPorts: Set<string>,
): void {
  app.get<{ Querystring: Partial<Application> }>('/application-list', schemaOf({ namespace }, []), async (request, reply) =>
    (await reports()).applicationList(whileOpen(user(request), reply), request.query.namespace, {
      signal: closeSignal(reply),
      openPorts,
    }),
  );
  app.get<{ Querystring: Application }>(
    '/application-report',
    schemaOf({ namespace, name }, ['namespace', 'name']),
    async (request, reply) =>
      (await reports()).applicationReport(whileOpen(user(request), reply), request.query, {
        signal: closeSignal(reply),
        openPorts,
      }),
  );
}
