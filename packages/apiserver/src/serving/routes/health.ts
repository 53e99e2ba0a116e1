import { runChecks } from '@flotilla/process';
import type { FastifyInstance } from 'fastify';
import type { HealthChecks } from '../../http/health.js';
import { respondText } from '../../http/respond.js';

/** `/healthz`, `/livez` and `/readyz`, and each of their checks, such as `/readyz/etcd`. */
export async function healthRoutes(app: FastifyInstance, { checks }: { readonly checks: HealthChecks }): Promise<void> {
  for (const endpoint of ['healthz', 'livez', 'readyz'] as const) {
    const handler = app.handler<{ '*'?: string }>(async (exchange, { '*': check = '' }) => {
      const { code, text } = await runChecks(checks[endpoint], endpoint, check, exchange.query);
      return respondText(exchange, code, text);
    });
    app.get(`/${endpoint}`, handler);
    app.get(`/${endpoint}/*`, handler);
  }
}
