import { labelSelectorRequirements, type Namespace, type NetworkPolicy, type Pod } from '@flotilla/api';
import { errorMessage, type Ip, joinSafe, type SafeText, type Subnet, safe, safeName } from '@flotilla/base';
import { type Chain, type Contents, type Element, nothing } from '../kernel-table/contents.js';
import { familyWords, type IpFamily, widestRanges } from '../plan/ip-address.js';
import type { Warning } from '../warnings.js';
import { type NetworkPod, PodGroups } from './pod-groups.js';
import { type Direction, decides, policyChainName, policyRules } from './policy-chain.js';
import type { SystemPeer } from './system-peers.js';

export interface PolicyInputs {
  readonly policies: readonly NetworkPolicy[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly Namespace[];
  readonly system?: readonly SystemPeer[];
  readonly nodeName: string;
  /** This node's pod CIDRs in the table's IP family. */
  readonly nodeRanges: readonly string[];
}

const directions = ['egress', 'ingress'] as const;

/** The chains of the policies that isolate a pod in one direction; undefined if none does. */
type Isolation = readonly SafeText[] | undefined;

/** A policy that cannot be enforced as written fails closed: it isolates its pods, and allows nothing. */
export function closedPolicy(object: NetworkPolicy, direction: Direction, error: unknown): Warning {
  return { object, reason: 'PolicyClosed', message: `the policy allows no ${direction} traffic: ${errorMessage(error)}` };
}

/**
 * Plans the nftables chains, sets and elements that enforce NetworkPolicies for this node's pods in one IP
 * family. Pods on other nodes matter only as peers. Unchanged results keep their object identity.
 */
export class PolicyPlanner {
  /** The warnings of the last plan. */
  warnings: readonly Warning[] = [];
  readonly #family: IpFamily;
  #last: ReadonlyMap<string, { readonly contents: Contents; readonly text: string }> = new Map();

  constructor(family: IpFamily) {
    this.#family = family;
  }

  plan(inputs: PolicyInputs): ReadonlyMap<string, Contents> {
    const warnings: Warning[] = [];
    const plan = planPolicies(inputs, this.#family, warnings);
    this.warnings = warnings;
    const next = new Map(
      [...plan].map(([owner, contents]) => {
        const text = JSON.stringify(contents);
        const before = this.#last.get(owner);
        return [owner, before?.text === text ? before : { contents, text }];
      }),
    );
    this.#last = next;
    return new Map([...next].map(([owner, { contents }]) => [owner, contents]));
  }
}

function planPolicies(
  { policies, pods, namespaces, nodeName, nodeRanges, system }: PolicyInputs,
  family: IpFamily,
  warnings: Warning[],
): ReadonlyMap<string, Contents> {
  const plan = new Map<string, Contents>();
  if (policies.length === 0) return everythingOpen;
  const groups = new PodGroups(pods, namespaces, nodeName, family, system);
  const local = groups.all.filter(({ isLocal }) => isLocal);
  if (nodeRanges.length === 0 && local.every(({ ip }) => ip === undefined)) return everythingOpen;
  const chainsOf = new Map(directions.map((direction) => [direction, new Map<NetworkPod, SafeText[]>()]));
  const addSet = (name: string, contents: () => Contents) => {
    if (!plan.has(name)) plan.set(name, contents());
  };
  for (const policy of policies) {
    const selected = groups.isolatedBy(policy).filter(({ isLocal }) => isLocal);
    if (selected.length === 0) continue;
    for (const direction of directions.filter((each) => decides(policy, each))) {
      const name = policyChainName(policy, direction);
      const closed = { ...nothing, chains: [{ name, rules: [] }] };
      try {
        // Throws for an invalid `podSelector`, so that the policy fails closed with a warning.
        labelSelectorRequirements(policy.spec.podSelector ?? {});
        const rules = policyRules(policy, direction, selected, groups, addSet);
        plan.set(name, { ...nothing, chains: [{ name, rules }], fallback: closed });
      } catch (error) {
        warnings.push(closedPolicy(policy, direction, error));
        plan.set(name, closed);
      }
      for (const pod of selected) push(chainsOf.get(direction), pod, name);
    }
  }
  const policiesOf = (pod: NetworkPod, direction: Direction) => chainsOf.get(direction)?.get(pod);
  const holders = new Map<Ip, NetworkPod[]>();
  for (const pod of local) if (pod.ip !== undefined) push(holders, pod.ip, pod);
  for (const [ip, sharing] of holders) {
    plan.set(
      `pod ${ip}`,
      podContents(ip, family, (direction) => commonPolicies(sharing.map((pod) => policiesOf(pod, direction)))),
    );
    const message = `several pods on ${nodeName} report the IP ${ip}, so it is allowed only what the NetworkPolicies of all of them allow`;
    if (sharing.length > 1) for (const { pod } of sharing) warnings.push({ object: pod, reason: 'DuplicatePodIP', message });
  }
  // While a pod is starting, an unknown IP may belong to any local pod: each may have a new sandbox, as after
  // a reboot, with an IP that its status does not show yet.
  const coming = local.some(({ isStarting }) => isStarting) ? local : [];
  return plan.set(
    'unknown',
    unknownContents(family, nodeRanges, (direction) => coming.map((pod) => policiesOf(pod, direction))),
  );
}

export const everythingOpen: ReadonlyMap<string, Contents> = new Map([['unknown', unknownContents('IPv4', [], () => [])]]);

/** Drops all traffic to and from the pod CIDR. Used until the policies have synced. */
export function everythingClosed(family: IpFamily, podRange: string): ReadonlyMap<string, Contents> {
  return new Map([['unknown', unknownContents(family, [podRange], () => [])]]);
}

/**
 * Builds the chains for IPs in this node's pod CIDRs that no pod status shows yet.
 * @param coming the policy chains of each pod that may have such an IP; undefined for a pod that no policy
 * selects
 */
function unknownContents(
  family: IpFamily,
  ranges: readonly string[],
  coming: (direction: Direction) => readonly Isolation[],
): Contents {
  const chains = directions.map((direction) => ({
    name: safe`${direction}-unknown`,
    rules: unknownRules(direction, family, widestRanges(ranges, family), coming(direction)),
  }));
  return { elements: [], chains, sets: [] };
}

function podContents(ip: Ip, family: IpFamily, policiesOf: (direction: Direction) => Isolation): Contents {
  const elements: Element[] = [{ set: safe`known`, key: ip }];
  const chains: Chain[] = [];
  for (const direction of directions) {
    const allowing = policiesOf(direction);
    if (allowing === undefined) continue;
    const name = safeName(`${direction}/${ip}`);
    // A pod may always reach itself, which it can do through a Service.
    const itself = safe`${familyWords[family].table} ${direction === 'egress' ? 'daddr' : 'saddr'} ${ip} accept`;
    elements.push({ set: safe`${direction}`, key: ip, value: safe`goto ${name}` });
    chains.push({ name, rules: [itself, ...allowing.map((chain) => safe`jump ${chain}`), safe`drop`] });
  }
  return { elements, chains, sets: [] };
}

/**
 * A pod sends its first packet before the API server knows its address. While a pod is starting, an unknown IP of this node may do what
 * the policies of all the node's pods allow. At any other time it may do nothing.
 */
function unknownRules(
  direction: Direction,
  family: IpFamily,
  ranges: readonly Subnet[],
  coming: readonly Isolation[],
): readonly SafeText[] {
  const common = coming.length === 0 ? [] : commonPolicies(coming);
  if (ranges.length === 0 || common === undefined) return [];
  const address = safe`${familyWords[family].table} ${direction === 'egress' ? 'saddr' : 'daddr'}`;
  return [
    safe`${address} != { ${joinSafe(ranges, ', ')} } return`,
    safe`${address} @known return`,
    ...common.map((chain) => safe`jump ${chain}`),
    safe`drop`,
  ];
}

/**
 * Returns the policy chains that all isolated pods in the list have in common. Used for an IP that may belong
 * to any of those pods.
 */
function commonPolicies(pods: readonly Isolation[]): Isolation {
  const [first, ...others] = pods.filter((policies) => policies !== undefined);
  return first?.filter((policy) => others.every((policies) => policies.includes(policy)));
}

function push<K, V>(lists: Map<K, V[]> | undefined, key: K, value: V): void {
  const list = lists?.get(key);
  if (list === undefined) lists?.set(key, [value]);
  else list.push(value);
}
