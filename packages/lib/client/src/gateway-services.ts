import { resourceTypes, type Service } from '@flotilla/api';
import type { InformerFactory } from './informer-factory.js';

/** Whether the built-in gateway is behind a Service: the one that Ingresses share, or a Gateway's own. */
export function isGatewayService({ metadata: { namespace, name, labels = {} }, spec }: Service): boolean {
  const isNamed = (namespace === 'kube-system' && name === 'gateway') || 'flotilla.local/gateway-uid' in labels;
  return isNamed && Object.keys(spec.selector ?? {}).length === 0;
}

/** @returns whether the cluster lets nodes serve the gateway on their IPv6 addresses; false until that is known */
export function watchGatewayIpv6(factory: InformerFactory, changed: () => void): () => boolean {
  const namespaces = factory.informer(resourceTypes.namespaces, { fieldSelector: 'metadata.name=kube-system' });
  namespaces.addHandler({ added: changed, updated: changed });
  return () =>
    namespaces.list().some(({ metadata }) => metadata.annotations?.['legacy.flotilla.local/ipv4-only-gateway'] !== 'true');
}
