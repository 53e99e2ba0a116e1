import type { Service } from '@flotilla/api';
import type { InformerFactory } from '../informers/informer-factory.js';
import { watchOptIn } from './opt-in.js';

/** Whether the built-in gateway is behind a Service: the one that Ingresses share, or a Gateway's own. */
export function isGatewayService({ metadata: { namespace, name, labels = {} }, spec }: Service): boolean {
  const isNamed = (namespace === 'kube-system' && name === 'gateway') || 'flotilla.local/gateway-uid' in labels;
  return isNamed && Object.keys(spec.selector ?? {}).length === 0;
}

/** @returns whether the cluster lets nodes serve the gateway on their IPv6 addresses; false until that is known */
export function watchGatewayIpv6(factory: InformerFactory, changed: () => void): () => boolean {
  return watchOptIn(factory, 'ipv4-only-gateway', changed);
}
