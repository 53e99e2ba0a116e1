import { type Contents, type Element, nothing } from '../../kernel-table/contents.js';
import { widestRanges } from '../../plan/ip-address.js';
import type { Rule, Target } from '../../plan/rule.js';
import { insideSlot } from './services-table.js';
import { stickyContents } from './session-affinity.js';

/**
 * What a rule is in the table of Services. Golden examples are in the test.
 * @param ip the family's word: `ip` or `ip6`
 */
export function ruleContents(rule: Rule, ip: string): Contents {
  const key = frontendKey(rule);
  const inside = rule.insideTargets === rule.targets || sameTargets(rule.insideTargets, rule.targets) ? [] : rule.insideTargets;
  const answered =
    rule.affinityMs === undefined
      ? [pick(rule, 'services', rule.targets, ip), pick(rule, 'services-inside', inside, ip)]
      : [stickyContents(rule, key, ip, inside)];
  const elements: Element[] = [];
  if (rule.targets.length === 0) elements.push({ set: 'refused', key, value: refusal(rule, inside) });
  if (rule.masquerade === 'everybody') elements.push({ set: 'masqueraded', key, value: 'goto masquerade-all' });
  if (rule.masquerade === 'host') elements.push({ set: 'masqueraded', key, value: 'goto masquerade-host' });
  if (rule.sourceRanges.length > 0) elements.push({ set: 'guarded', key });
  for (const range of widestRanges(rule.sourceRanges, ip === 'ip' ? 'IPv4' : 'IPv6'))
    elements.push({ set: `admitted-${rule.protocol.toLowerCase()}`, key: `${rule.address} . ${rule.port} . ${range}` });
  for (const pod of rule.ownPods) elements.push({ set: 'hairpins', key: `${key} . ${pod} . ${pod}` });
  return {
    elements: [...answered.flatMap((part) => part.elements), ...elements],
    chains: answered.flatMap((part) => part.chains),
    sets: answered.flatMap((part) => part.sets),
  };
}

/** `10.96.0.17 . tcp . 80` */
function frontendKey({ address, protocol, port }: Rule): string {
  return `${address} . ${protocol.toLowerCase()} . ${port}`;
}

function refusal({ refusal: verdict }: Rule, inside: readonly Target[]): string {
  if (verdict === 'reject') return 'goto refuse';
  return inside.length > 0 ? 'goto drop-outsiders' : 'drop';
}

/** Numbers the targets; the chain that all rules with as many targets share draws a number. */
function pick(rule: Rule, map: 'services' | 'services-inside', targets: readonly Target[], ip: string): Contents {
  if (targets.length === 0) return nothing;
  const protocol = rule.protocol.toLowerCase();
  const first = map === 'services' ? 0 : insideSlot;
  const name = `pick-${protocol}${first === 0 ? '' : '-inside'}-${targets.length}`;
  const draw = `numgen random mod ${targets.length}${first === 0 ? '' : ` offset ${first}`}`;
  const set = `endpoints-${protocol}`;
  const slots = targets.map(({ ip: address, port }, i) => ({
    set,
    key: `${rule.address} . ${rule.port} . ${first + i}`,
    value: `${address} . ${port}`,
  }));
  return {
    elements: [{ set: map, key: frontendKey(rule), value: `goto ${name}` }, ...slots],
    chains: [{ name, rules: [`dnat ${ip} to ${ip} daddr . ${protocol} dport . ${draw} map @${set}`], shared: true }],
    sets: [],
  };
}

function sameTargets(a: readonly Target[], b: readonly Target[]): boolean {
  return a.length === b.length && a.every(({ ip, port }, i) => ip === b[i]?.ip && port === b[i]?.port);
}
