import type { Namespace, NetworkPolicy, Pod } from '@flotilla/api';
import { type Chain, type Contents, chainName, type Element } from '../kernel-table/contents.js';
import { familyWords, type IpFamily } from '../plan/ip-address.js';
import { type NetworkPod, PodGroups } from './pod-groups.js';
import { type Direction, decides, policyChainName, policyRules } from './policy-chain.js';
import type { SystemPeer } from './system-peers.js';

export interface PolicyInputs {
  readonly policies: readonly NetworkPolicy[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly Namespace[];
  readonly system?: readonly SystemPeer[];
  readonly nodeName: string;
  /** Where the addresses of this node's pods come from, those of this family. */
  readonly nodeRanges: readonly string[];
}

const directions = ['egress', 'ingress'] as const;

/**
 * What the table of pods holds for one family of addresses, by owner, so that the policies are in force for the pods of this node. Pods of
 * other nodes matter as peers.
 * Contents that did not change are the same object as in the last plan.
 */
export class PolicyPlanner {
  readonly #family: IpFamily;
  #last: ReadonlyMap<string, { readonly contents: Contents; readonly text: string }> = new Map();

  constructor(family: IpFamily) {
    this.#family = family;
  }

  plan(inputs: PolicyInputs): ReadonlyMap<string, Contents> {
    const plan = planPolicies(inputs, this.#family);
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
): ReadonlyMap<string, Contents> {
  const plan = new Map<string, Contents>();
  if (policies.length === 0) return everythingOpen;
  const groups = new PodGroups(pods, namespaces, nodeName, family, system);
  const local = groups.all.filter(({ isLocal }) => isLocal);
  if (nodeRanges.length === 0 && local.every(({ ip }) => ip === undefined)) return everythingOpen;
  const chainsOf = new Map(directions.map((direction) => [direction, new Map<NetworkPod, string[]>()]));
  const addSet = (name: string, contents: () => Contents) => {
    if (!plan.has(name)) plan.set(name, contents());
  };
  for (const policy of policies) {
    const selected = groups.select(policy.metadata.namespace ?? '', policy.spec.podSelector).filter(({ isLocal }) => isLocal);
    if (selected.length === 0) continue;
    for (const direction of directions.filter((each) => decides(policy, each))) {
      const name = policyChainName(policy, direction);
      const rules = policyRules(policy, direction, selected, groups, addSet);
      plan.set(name, { elements: [], chains: [{ name, rules }], sets: [] });
      for (const pod of selected) push(chainsOf.get(direction), pod, name);
    }
  }
  const policiesOf = (pod: NetworkPod, direction: Direction) => chainsOf.get(direction)?.get(pod);
  for (const pod of local) if (pod.ip !== undefined) plan.set(`pod ${pod.ip}`, podContents(pod.ip, pod, family, policiesOf));
  // Any pod may have a new sandbox, as after a reboot, and with it an IP that its status does not show yet.
  const coming = local.some(({ isStarting }) => isStarting) ? local : [];
  return plan.set(
    'unknown',
    unknownContents(family, nodeRanges, (direction) => coming.map((pod) => policiesOf(pod, direction))),
  );
}

export const everythingOpen: ReadonlyMap<string, Contents> = new Map([['unknown', unknownContents('IPv4', [], () => [])]]);

/** No pod with such an address may send or receive anything, for as long as nobody has told us the policies. */
export function everythingClosed(family: IpFamily, podRange: string): ReadonlyMap<string, Contents> {
  return new Map([['unknown', unknownContents(family, [podRange], () => [])]]);
}

/** @param coming the policies of each pod that may have an unknown IP, undefined for those without a policy */
function unknownContents(
  family: IpFamily,
  ranges: readonly string[],
  coming: (direction: Direction) => readonly (readonly string[] | undefined)[],
): Contents {
  const chains = directions.map((direction) => ({
    name: `${direction}-unknown`,
    rules: unknownRules(direction, family, ranges, coming(direction)),
  }));
  return { elements: [], chains, sets: [] };
}

function podContents(
  ip: string,
  pod: NetworkPod,
  family: IpFamily,
  policiesOf: (pod: NetworkPod, direction: Direction) => readonly string[] | undefined,
): Contents {
  const elements: Element[] = [{ set: 'known', key: ip }];
  const chains: Chain[] = [];
  for (const direction of directions) {
    const allowing = policiesOf(pod, direction);
    if (allowing === undefined) continue;
    const name = chainName(`${direction}/${ip}`);
    // A pod cannot be kept from itself, which it may call through a Service.
    const itself = `${familyWords[family].table} ${direction === 'egress' ? 'daddr' : 'saddr'} ${ip} accept`;
    elements.push({ set: direction, key: ip, value: `goto ${name}` });
    chains.push({ name, rules: [itself, ...allowing.map((chain) => `jump ${chain}`), 'drop'] });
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
  ranges: readonly string[],
  coming: readonly (readonly string[] | undefined)[],
): readonly string[] {
  const guarded = coming.filter((policies) => policies !== undefined);
  if (ranges.length === 0 || (coming.length > 0 && guarded.length === 0)) return [];
  const [first = [], ...others] = guarded;
  const common = first.filter((policy) => others.every((policies) => policies.includes(policy)));
  const address = `${familyWords[family].table} ${direction === 'egress' ? 'saddr' : 'daddr'}`;
  return [
    `${address} != { ${ranges.join(', ')} } return`,
    `${address} @known return`,
    ...common.map((chain) => `jump ${chain}`),
    'drop',
  ];
}

function push(lists: Map<NetworkPod, string[]> | undefined, pod: NetworkPod, name: string): void {
  const list = lists?.get(pod);
  if (list === undefined) lists?.set(pod, [name]);
  else list.push(name);
}
