import { jsonText } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { closeSignal } from '@flotilla/http/server';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { estimateTimes } from './change-times.ts';
import { changesIn } from './changes.ts';
import { momentAt, timeOfRevision } from './revisions.ts';
import { whileOpen } from './while-open.ts';

interface PastRequest {
  Querystring: { at: number; namespace?: string; resource?: string; name?: string };
}

export const namespaceSchema = { type: 'string', pattern: '^[a-z0-9-]{1,63}$' } as const;
const schema = {
  querystring: {
    type: 'object',
    required: ['at'],
    properties: { at: { type: 'integer' }, namespace: namespaceSchema, resource: { type: 'string' }, name: { type: 'string' } },
  },
};

/** @param client the dashboard's own, which only relates revisions and times */
export function historyRoutes(app: FastifyInstance, client: ApiClient, user: (request: FastifyRequest) => ApiClient): void {
  const momentOf = async (request: FastifyRequest<PastRequest>, reply: FastifyReply) => {
    await user(request).request({ method: 'GET', path: '/api' }); // checks the token
    return momentAt(whileOpen(client, reply), request.query.at);
  };

  app.get<PastRequest>('/history/revision', { schema }, momentOf);
  app.get<PastRequest>('/history/changes', { schema }, async (request, reply) => {
    const since = await momentOf(request, reply);
    const { namespace, resource, name } = request.query;
    const period = { revision: since.revision, namespace, name, resources: resource?.split(',') };
    const found = await changesIn(user(request), period, closeSignal(reply));
    const all = found.kinds.flatMap(({ changes }) => changes);
    const own = whileOpen(client, reply);
    const times = await estimateTimes(all, since.atMs, (revision) => timeOfRevision(own, revision));
    const kinds = found.kinds.map((kind) => ({
      ...kind,
      changes: kind.changes.map((one) => ({ ...one, atMs: one.atMs ?? times.get(one) })),
    }));
    // An object may hold integers that `JSON.stringify` refuses.
    return reply.type('application/json').send(jsonText({ since, ...found, kinds }));
  });
}
