import { type Chain, type Contents, chainName, type Element, type OwnSet } from '../../kernel-table/contents.js';
import { familyWords } from '../../plan/ip-address.js';
import { type Rule, type Target, targetKey } from '../../plan/rule.js';

/**
 * Session affinity: each target has a set of the clients that it served, which the kernel fills and empties by itself, and a chain
 * that keeps it. A set lives as long as its target, whatever becomes of the others.
 * @param inside targets for clients inside the cluster, when they are others
 */
export function stickyContents(rule: Rule, key: string, ip: string, inside: readonly Target[]): Contents {
  const seconds = Math.ceil((rule.affinityMs ?? 0) / 1_000);
  // The time is part of the name, since a set's own cannot be changed.
  const name = `sticky/${seconds}/${chainName(`${rule.protocol.toLowerCase()}/${rule.address}`)}/${rule.port}`;
  const targets = new Map([...rule.targets, ...inside].map((target) => [targetKey(target), target]));
  const nameOf = (target: Target) => `${name}/${chainName(target.ip)}/${target.port}`;
  const address = ip === 'ip' ? familyWords.IPv4.address : familyWords.IPv6.address;
  const elements: Element[] = [];
  const chains: Chain[] = [];
  for (const [map, chain, list] of [
    ['services', name, rule.targets],
    ['services-inside', `${name}/inside`, inside],
  ] as const) {
    if (list.length === 0) continue;
    elements.push({ set: map, key, value: `goto ${chain}` });
    const draw = list.map((target, i) => `${i} : goto ${nameOf(target)}`).join(', ');
    chains.push({
      name: chain,
      rules: [
        ...list.map((target) => `${ip} saddr @${nameOf(target)} goto ${nameOf(target)}`),
        `numgen random mod ${list.length} vmap { ${draw} }`,
      ],
    });
  }
  const sets: OwnSet[] = [];
  for (const target of targets.values()) {
    const own = nameOf(target);
    const to = target.ip.includes(':') ? `[${target.ip}]:${target.port}` : `${target.ip}:${target.port}`;
    sets.push({ name: own, declaration: `type ${address}; flags dynamic,timeout; timeout ${seconds}s; size 65536;` });
    chains.push({
      name: own,
      rules: [`update @${own} { ${ip} saddr }`, `meta l4proto ${rule.protocol.toLowerCase()} dnat to ${to}`],
    });
  }
  return { elements, chains, sets };
}
