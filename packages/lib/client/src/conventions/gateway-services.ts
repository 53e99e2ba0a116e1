import { gatewaySettings, internalIps, type Node, type Service } from '@flotilla/api';
import { familyOf, isStandardAddress } from '@flotilla/base';

/** Whether the built-in gateway is behind a Service: the one that Ingresses share, or a Gateway's own. */
export function isGatewayService({ metadata: { namespace, name, labels = {} }, spec }: Service): boolean {
  const isNamed = (namespace === 'kube-system' && name === 'gateway') || 'flotilla.local/gateway-uid' in labels;
  return isNamed && Object.keys(spec.selector ?? {}).length === 0;
}

/** The values of the gateway's setting `ipv6`. */
export const gatewayIpv6Modes = ['auto', 'true', 'false'] as const;

/** The IPv6 addresses on which a node serves the gateway. */
export function gatewayIpv6Addresses(node: Node): readonly string[] {
  const { annotations = {}, labels = {} } = node.metadata;
  // A node that the upgrade has labeled but not reached reports none, and must not drop out of DNS records meanwhile.
  const unreported = labels[gatewaySettings.ipv6Label] === 'true' ? internalIps(node) : [];
  const addresses = annotations[gatewaySettings.ipv6Annotation]?.split(',') ?? unreported;
  return addresses.filter((address) => isStandardAddress(address) && familyOf(address) === 'IPv6');
}
