import { type Node, wireguardAnnotation } from '@flotilla/api';
import { type Subnet, subnetOf } from '@flotilla/base';

export const meshCidrs: readonly Subnet[] = ['10.244.0.0/16', 'fd00:244::/32'].map(subnetOf);

export interface MeshNode {
  /** A name that starts with `cp` is a control plane's. */
  readonly name: string;
  readonly ips: readonly string[];
  readonly externalIp?: string;
  readonly isDown?: boolean;
  /** A string is published unchanged. */
  entry?: object | string | undefined;
}

/** Nodes, oldest first. The one at index N has the pod CIDRs `10.244.N.0/24` and `fd00:244:N::/64`. */
export function meshNodes(nodes: readonly MeshNode[]): readonly Node[] {
  return nodes.map(({ name, ips, externalIp, isDown, entry }, index) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      creationTimestamp: `2025-01-01T00:00:0${index}Z`,
      labels: name.startsWith('cp') ? { 'node-role.kubernetes.io/control-plane': '' } : {},
      annotations:
        entry === undefined ? {} : { [wireguardAnnotation]: typeof entry === 'string' ? entry : JSON.stringify(entry) },
    },
    spec: { podCIDRs: [`10.244.${index}.0/24`, `fd00:244:${index}::/64`] },
    status: {
      addresses: [
        ...ips.map((address) => ({ type: 'InternalIP', address })),
        ...(externalIp ? [{ type: 'ExternalIP', address: externalIp }] : []),
      ],
      conditions: [{ type: 'Ready', status: isDown ? 'Unknown' : 'True' }],
    },
  }));
}
