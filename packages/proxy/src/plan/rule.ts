import type { Ip, Port, Subnet } from '@flotilla/base';

/** How nft spells each protocol. */
export const protocolWords = { TCP: 'tcp', UDP: 'udp', SCTP: 'sctp' } as const;

export type Protocol = keyof typeof protocolWords;

/** @returns undefined for an unknown protocol */
export function parseProtocol(text = 'TCP'): Protocol | undefined {
  return text === 'TCP' || text === 'UDP' || text === 'SCTP' ? text : undefined;
}

/** Where a pod listens. */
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
 * One address and port that this node must answer on, and who answers.
 *
 *     { kind: 'clusterIP', protocol: 'TCP', address: '10.96.0.17', port: 80, service: 'default/hello:http',
 *       targets: [{ ip: '10.244.1.3', port: 8080 }], … }
 */
export interface Rule {
  readonly kind: RuleKind;
  readonly protocol: Protocol;
  readonly address: Ip;
  readonly port: Port;
  /** The cluster IP and port of the same Service port, whose session affinity all its rules share. */
  readonly clusterAddress: Target;
  /** `<namespace>/<name>` and, when the port has a name, `:<port name>`. */
  readonly service: string;
  /** New connections go here. Sorted. */
  readonly targets: readonly Target[];
  /** The same for clients inside the cluster, pods and the host itself: externalTrafficPolicy is for those outside. */
  readonly insideTargets: readonly Target[];
  /** What happens to new connections when there is no target. */
  readonly refusal: 'reject' | 'drop';
  /** Every endpoint that exists, ready or not: established connections to these stay. */
  readonly known: ReadonlySet<string>;
  /** The keys of the endpoints that serve, terminating or not. UDP flows to others are deleted. */
  readonly serving: ReadonlySet<string>;
  /** Addresses of targets on this node: one of them may be its own client. */
  readonly ownPods: readonly Ip[];
  /**
   * Whose address is replaced by this node's, so that answers come back through it: everybody's; all but those of pods; or only
   * the host's own, so that pods see who calls.
   */
  readonly masquerade: 'everybody' | 'non-pods' | 'host';
  /** CIDRs that clients must come from; undefined if all clients are allowed. */
  readonly sourceRanges: readonly Subnet[] | undefined;
  /** With ClientIP affinity: how long a client stays with its endpoint after it was last seen. */
  readonly affinityMs: number | undefined;
}

/** `tcp/10.96.0.17:80`: no two rules of a plan have the same. */
export function ruleKey(rule: Pick<Rule, 'protocol' | 'address' | 'port'>): string {
  return `${rule.protocol.toLowerCase()}/${hostPort(rule.address, rule.port)}`;
}

export function targetKey(target: Target): string {
  return hostPort(target.ip, target.port);
}

function hostPort(ip: string, port: number): string {
  return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
}
