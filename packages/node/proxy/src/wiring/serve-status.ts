import { nodeLoadBalancer } from '@flotilla/client';
import { zPages } from '@flotilla/process';
import { serve } from '../serve.js';
import { proxyHealth } from '../service-health/proxy-health.js';
import type { ProxyParts } from './parts.js';

/** Serves health checks, metrics, and what does not work on this node. */
export function serveStatus({ node, firewall, services, network }: ProxyParts): ReturnType<typeof serve> {
  const { options, context } = node;
  const { checks, pages } = proxyHealth(services.state);
  const problems = () => ({
    services: services.dataPlane.reason,
    policies: firewall.problem,
    wireguard: network.wireguardProblem(),
    overlap: services.overlaps.cause,
  });
  return serve(options, {
    checks,
    pages: {
      ...pages,
      [nodeLoadBalancer.clientLookup.path]: services.originalClients.page,
      '/proxyMode': () => ({ code: 200, text: services.dataPlane.name }),
      '/degraded': () => ({ code: 200, text: JSON.stringify(problems()) }),
    },
    metrics: context.metrics,
    zPages: zPages('kube-proxy', context),
    log: context.log,
  });
}
