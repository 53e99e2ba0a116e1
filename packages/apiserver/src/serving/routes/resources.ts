import { statusErrors } from '@flotilla/api';
import type { FastifyInstance } from 'fastify';
import type { Exchange } from '../../http/exchange.js';
import type { Discovery } from '../discovery.js';
import type { Router } from '../router.js';
import { respondNotFound } from './discovery.js';

interface ResourceRoutesOptions {
  readonly router: Router;
  readonly discovery: Discovery;
}

/**
 * Everything below a group and version. Kinds come and go at run time, and a request must be served as what it was authorized as,
 * so the `Router` selects the resource from the request's `RequestInfo` and not from route parameters.
 */
export async function resourceRoutes(app: FastifyInstance, { router, discovery }: ResourceRoutesOptions): Promise<void> {
  const handler = app.handler((exchange) => (exchange.info.isResourceRequest ? router.route(exchange) : unrouted(exchange)));
  app.all('/api/:version/*', handler);
  app.all('/apis/:group/:version/*', handler);
  // The `proxy` subresources take any method, including those without a route.
  app.setNotFoundHandler(handler);

  function unrouted(exchange: Exchange): Promise<void> {
    if (exchange.method !== 'GET' && exchange.method !== 'HEAD') throw statusErrors.methodNotAllowed();
    return respondNotFound(exchange, discovery);
  }
}
