export type Protocol = 'TCP' | 'UDP' | 'SCTP';

/** Where a pod listens. */
export interface Target {
  readonly ip: string;
  readonly port: number;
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
  readonly address: string;
  readonly port: number;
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
  /** Addresses of targets on this node: one of them may be its own client. */
  readonly ownPods: readonly string[];
  /**
   * Whose address is replaced by this node's, so that answers come back through it: everybody's; all but those of pods; or only
   * the host's own, so that pods see who calls.
   */
  readonly masquerade: 'everybody' | 'non-pods' | 'host';
  /** CIDRs that clients must come from; everybody may come when there is none. */
  readonly sourceRanges: readonly string[];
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
