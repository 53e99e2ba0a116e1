import type { Service } from '@flotilla/api';
import type { DoorProtocol } from '@flotilla/process';
import type { Address, NodeDoor } from './config.js';

/** One door that is wanted, and who may answer behind it, the first that does. */
export interface WantedDoor {
  readonly protocol: DoorProtocol;
  readonly outside: Address;
  readonly inside: readonly Address[];
  /** The Service that is published, and the other addresses at which the same port of it is. */
  readonly owner?: { readonly key: string; readonly isLoadBalancer: boolean; readonly alternatives: readonly Address[] };
}

const protocols: readonly DoorProtocol[] = ['TCP', 'UDP'];

/**
 * Every node port answers at the address that stands for each node, and at `anyNode`, where any node will do; Services of type LoadBalancer also at
 * their own addresses and ports, if these are this machine's.
 */
export function nodePortDoors(
  services: readonly Service[],
  nodes: readonly NodeDoor[],
  anyNode = '127.0.0.1',
): readonly WantedDoor[] {
  return services.flatMap(({ metadata, spec, status }) =>
    (spec.ports ?? []).flatMap(({ protocol: given = 'TCP', nodePort: port = 0, port: servicePort }): WantedDoor[] => {
      const protocol = protocols.find((one) => one === given);
      if (port === 0 || protocol === undefined) return [];
      const own = nodes.map(({ outside, inside }) => ({
        protocol,
        outside: { host: outside, port },
        inside: [{ host: inside, port }],
      }));
      const anywhere = { protocol, outside: { host: anyNode, port }, inside: own.flatMap(({ inside }) => inside) };
      const balancers = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip = '' }) =>
        ip.startsWith('127.') ? [{ ...anywhere, outside: { host: ip, port: servicePort } }] : [],
      );
      const alternatives = [anywhere, ...own].map(({ outside }) => outside);
      const key = `${metadata.namespace}/${metadata.name}`;
      return [...own, anywhere, ...balancers].map((door) => ({
        ...door,
        owner: { key, isLoadBalancer: balancers.includes(door), alternatives },
      }));
    }),
  );
}
