import type { IncomingMessage } from 'node:http';
import { statusErrors } from '@flotilla/api';
import { networkErrorText } from '@flotilla/base';
import { closeSignal, upgradeOf } from '@flotilla/http/server';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { proxyWebSocket } from './api-websocket-proxy.ts';
import { apiPathOf, type Upstream } from './upstream.ts';

export const apiProxyRoutes: readonly string[] = ['/k8s/*', '/table/*'];

/** The browser must never render an API response on the dashboard's origin: through the API's proxy, a pod can serve anything. */
const dataOnly = { 'content-security-policy': "default-src 'none'; sandbox", 'x-content-type-options': 'nosniff' };

/**
 * Streams a request to the API server, which authenticates and authorizes it, and streams the
 * response back.
 * @throws StatusError
 */
export async function proxyToApi(upstream: Upstream, request: FastifyRequest, reply: FastifyReply): Promise<unknown> {
  const { raw, method, url, headers } = request;
  // The router also matches a percent-encoded route prefix, which `apiPathOf` does not accept.
  if (apiPathOf(url) === undefined) throw statusErrors.notFoundPath();
  const upgrade = upgradeOf(raw);
  if (upgrade !== undefined) {
    await proxyWebSocket(upstream, raw, upgrade.socket, upgrade.head);
    return reply.hijack();
  }
  const outgoing = await upstream.open(method, url, headers);
  closeSignal(reply).addEventListener('abort', () => outgoing.destroy());
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing.once('response', resolve);
    outgoing.on('error', (error) =>
      reject(statusErrors.serviceUnavailable(`cannot reach an API server: ${networkErrorText(error)}`)),
    );
    raw.pipe(outgoing);
  });
  return reply
    .code(response.statusCode ?? 502)
    .headers({ ...response.headers, ...dataOnly })
    .send(response);
}
