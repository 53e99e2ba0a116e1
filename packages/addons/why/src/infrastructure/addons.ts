/** The Services in front of Flotilla's own processes. They have no selector, because those processes run outside of pods. */

import type { Persisted, Service } from '@flotilla/api';
import { type Finding, finding } from '../finding.ts';

export interface Addon {
  /** As the supervisor calls its processes. */
  readonly component: string;
  readonly namespace: string;
  readonly service: string;
  readonly outage: string;
  readonly effect: string;
}

const namespace = 'kube-system';
export const gatewayAddon: Addon = {
  component: 'gateway',
  namespace,
  service: 'gateway',
  outage: 'The gateway is down',
  effect: 'No Ingress or route can be reached.',
};
export const dnsAddon: Addon = {
  component: 'dns',
  namespace,
  service: 'kube-dns',
  outage: 'Cluster DNS is down',
  effect: 'Pods cannot resolve any name.',
};
export const metricsAddon: Addon = {
  component: 'metrics',
  namespace,
  service: 'metrics-server',
  outage: 'The metrics API is down',
  effect: '"kubectl top", autoscalers and the dashboard get no CPU or memory usage.',
};
const apiAddon: Addon = {
  component: 'apiserver',
  namespace: 'default',
  service: 'kubernetes',
  outage: 'No API server is ready',
  effect: 'Pods cannot reach the API.',
};

export const addons: readonly Addon[] = [gatewayAddon, dnsAddon, metricsAddon, apiAddon];

/** @returns undefined for a user's Service, also for one whose pods replace an add-on */
export function addonOf({ metadata, spec }: Persisted<Service>): Addon | undefined {
  if (Object.keys(spec.selector ?? {}).length > 0) return undefined;
  return addons.find(({ namespace, service }) => metadata.namespace === namespace && metadata.name === service);
}

/** @param service one without ready endpoints */
export function addonOutage(service: Persisted<Service>, { component, outage, effect }: Addon): Finding {
  return finding(service, {
    reason: 'NoEndpoints',
    cause: `${outage}: Service ${service.metadata.name} has no ready endpoints`,
    evidence: [effect],
    fix: `Start the ${component} processes, or check their logs.`,
    command: 'flotilla status',
  });
}
