import { type Ip, joinHostPort, type Port, type Subnet } from '@flotilla/base';

/** The nft keyword of each protocol. */
export const nftProtocolKeywords = { TCP: 'tcp', UDP: 'udp', SCTP: 'sctp' } as const;

export type Protocol = keyof typeof nftProtocolKeywords;

/** @returns undefined for an unknown protocol */
export function parseProtocol(text = 'TCP'): Protocol | undefined {
  return text === 'TCP' || text === 'UDP' || text === 'SCTP' ? text : undefined;
}

/** In a rule and its endpoints: each port for which the address has no other rule, which leads to the same port of the endpoint. */
export const anyPort = 0 as Port; // The cast is safe, because no parsed port is 0.

/** The IP and port of an endpoint. */
export interface Target {
  readonly ip: Ip;
  readonly port: Port;
}

/** A connection from a client IP to one endpoint of a Service. */
export interface Flow {
  readonly client: string;
  readonly target: Target;
  readonly protocol: Protocol;
}

export type RuleKind = 'clusterIP' | 'externalIP' | 'loadBalancerIP' | 'nodePort';

/**
 * One Service frontend (address, protocol and port) on this node, with its endpoints.
 *
 *     { kind: 'clusterIP', protocol: 'TCP', address: '10.96.0.17', port: 80, service: 'default/hello:http',
 *       targets: [{ ip: '10.244.1.3', port: 8080 }], … }
 */
export interface Rule {
  readonly kind: RuleKind;
  readonly protocol: Protocol;
  readonly address: Ip;
  /** Set for a load balancer IP that is this node's own address. */
  readonly isNodeAddress?: true;
  /** Set for a load balancer IP on the loopback interface of a local cluster's machine, which pods route to their node. */
  readonly isForPods?: true;
  /** Set for an IPv6 address with IPv4 endpoints, which the kernel cannot translate. */
  readonly isRelayed?: true;
  readonly port: Port;
  /** The cluster IP and port of this Service port. All addresses of the Service port use it as their session affinity key. */
  readonly clusterAddress: Target;
  /** The Service that the rule belongs to, as `<namespace>/<name>`, followed by `:<port name>` if the port has a name. */
  readonly service: string;
  /** The endpoints for new connections, sorted. */
  readonly targets: readonly Target[];
  /** The endpoints for pods and the host itself, to which externalTrafficPolicy does not apply. */
  readonly insideTargets: readonly Target[];
  /** The verdict for new connections when there is no endpoint. */
  readonly refusal: 'reject' | 'drop';
  /** The keys of all endpoints, ready or not, except those that are given up. Established connections to these are kept. */
  readonly known: ReadonlySet<string>;
  /** The keys of the endpoints that serve, terminating or not. UDP flows to others are deleted. */
  readonly serving: ReadonlySet<string>;
  /** The IPs of local endpoints, which need hairpin masquerading to reach their own Service. */
  readonly ownPods: readonly Ip[];
  /**
   * Which clients are masqueraded, so that replies return through this node: all of them, all
   * except pods, or only the host itself, which preserves other client IPs.
   */
  readonly masquerade: 'everybody' | 'non-pods' | 'host';
  /** CIDRs that clients must come from; undefined if all clients are allowed. */
  readonly sourceRanges: readonly Subnet[] | undefined;
  /** The ClientIP session affinity timeout; undefined without affinity. */
  readonly affinityMs: number | undefined;
}

/** A key that is unique within a plan, such as `tcp/10.96.0.17:80`. */
export function ruleKey(rule: Pick<Rule, 'protocol' | 'address' | 'port'>): string {
  return `${rule.protocol.toLowerCase()}/${joinHostPort(rule.address, rule.port)}`;
}

export function targetKey(target: Target): string {
  return joinHostPort(target.ip, target.port);
}

/**
 * Finds the rule that has translated a connection, and the key under which that rule lists the connection's endpoint.
 * @param rules by `ruleKey`
 */
export function ruleOfConnection(
  rules: ReadonlyMap<string, Rule>,
  { protocol, address, port }: Pick<Rule, 'protocol' | 'address' | 'port'>,
  endpoint: Target,
): { readonly rule: Rule; readonly endpointKey: string } | undefined {
  const declared = rules.get(ruleKey({ protocol, address, port }));
  if (declared !== undefined) return { rule: declared, endpointKey: targetKey(endpoint) };
  const rule = rules.get(ruleKey({ protocol, address, port: anyPort }));
  return rule && { rule, endpointKey: targetKey({ ip: endpoint.ip, port: anyPort }) };
}
