import {
  labelSelectorRequirements,
  type NetworkPolicy,
  type NetworkPolicyEgressRule,
  type NetworkPolicyPeer,
  type NetworkPolicyPort,
} from '@flotilla/api';
import { isInCidr } from '../plan/ip-address.js';
import type { Flow } from '../plan/rule.js';
import type { PodGroups } from './pod-groups.js';
import { type Direction, decides, peersOf } from './policy-chain.js';
import { namedPortNumbers } from './ports.js';
import { allowedListeners } from './system-peers.js';

/**
 * Evaluates NetworkPolicies for a connection that the userspace data plane relays. The kernel's rules cannot: they see one connection to
 * the node and another from it, and both are always allowed.
 * @param nodeRanges this node's pod CIDRs; a client in them that is not yet known as a pod is denied
 */
export function allowsFlow(
  flow: Flow,
  policies: readonly NetworkPolicy[],
  groups: PodGroups,
  nodeRanges: readonly string[],
): boolean {
  const { client, target, protocol } = flow;
  if (policies.length === 0 || client === target.ip) return true;
  const podAt = (address: string) => groups.all.find(({ ip }) => ip === address)?.pod;
  if (podAt(client) === undefined && nodeRanges.some((range) => isInCidr(client, range))) return false;
  const targetPod = podAt(target.ip);
  const matchesPort = ({ protocol: wanted = 'TCP', port, endPort }: NetworkPolicyPort): boolean => {
    if (wanted !== protocol) return false;
    if (typeof port === 'string')
      return targetPod !== undefined && namedPortNumbers(targetPod, { protocol, name: port }).includes(target.port);
    return port === undefined || (target.port >= port && target.port <= (endPort ?? port));
  };
  const matchesPeer = (
    { ipBlock, namespaceSelector, podSelector }: NetworkPolicyPeer,
    namespace: string,
    address: string,
  ): boolean =>
    ipBlock === undefined
      ? groups.select(namespaceSelector ?? namespace, podSelector).some(({ ip }) => ip === address)
      : isInCidr(address, ipBlock.cidr) && !(ipBlock.except ?? []).some((cidr) => isInCidr(address, cidr));
  const reachesSystem = ({ to = [], ports = [] }: NetworkPolicyEgressRule, namespace: string): boolean =>
    allowedListeners(groups.selectSystem(to, namespace), ports).some(
      (listener) => listener.ip === target.ip && listener.port === target.port && listener.protocol === protocol,
    );
  const allows = (direction: Direction, subject: string, peer: string): boolean => {
    const isolating = policies.filter(
      (policy) => decides(policy, direction) && groups.isolatedBy(policy).some(({ ip }) => ip === subject),
    );
    return noneOrSome(isolating, ({ metadata: { namespace = '' }, spec }) => {
      try {
        labelSelectorRequirements(spec.podSelector ?? {});
        return (spec[direction] ?? []).some(
          (rule) =>
            reachesSystem(rule, namespace) ||
            (noneOrSome(rule.ports ?? [], matchesPort) && noneOrSome(peersOf(rule), (one) => matchesPeer(one, namespace, peer))),
        );
      } catch {
        return false; // an invalid selector fails closed; `PolicyPlanner` reports it
      }
    });
  };
  return allows('egress', client, target.ip) && allows('ingress', target.ip, client);
}

/**
 * True if any item matches or the list is empty, because an empty list of NetworkPolicies, peers or ports
 * restricts nothing.
 */
function noneOrSome<T>(list: readonly T[], matches: (item: T) => boolean): boolean {
  return list.length === 0 || list.some(matches);
}
