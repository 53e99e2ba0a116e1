import type { ApiClient } from '@flotilla/client';
import { closeSignal } from '@flotilla/http/server';
import type { FastifyReply } from 'fastify';

/** The client for a route that sends many requests: they are aborted, and no more are sent, once its caller has left. */
export function whileOpen(client: ApiClient, reply: FastifyReply): ApiClient {
  const closed = closeSignal(reply);
  const bound = (request: Parameters<ApiClient['request']>[0]) => ({
    ...request,
    signal: AbortSignal.any([closed, request.signal ?? closed]),
  });
  // The other methods, including those of `resource()`, send their HTTP requests through these two.
  const senders: Pick<ApiClient, 'requestText' | 'stream'> = {
    requestText: (request) => client.requestText(bound(request)),
    stream: (request) => client.stream(bound(request)),
  };
  return Object.assign(Object.create(client), senders);
}
