import type { RunCommand } from '../../command.js';
import { checkTable } from '../../kernel-table/check-table.js';
import type { Rule } from '../../plan/rule.js';
import { ruleContents } from './rule-contents.js';
import { renderServicesTable, servicesTable } from './services-table.js';

const targets = [{ ip: '192.0.2.2', port: 8_080 }];
const sample: Rule = {
  kind: 'loadBalancerIP',
  protocol: 'TCP',
  address: '192.0.2.129',
  port: 80,
  service: 'default/sample',
  targets,
  insideTargets: targets,
  refusal: 'reject',
  known: new Set(),
  ownPods: ['192.0.2.2'],
  masquerade: 'everybody',
  sourceRanges: ['198.51.100.0/24'],
  affinityMs: undefined,
};

/** @returns why this host cannot route Services with nftables; undefined if it can */
export function nftablesProblem(run: RunCommand): Promise<string | undefined> {
  const empty = renderServicesTable('IPv4', { podRange: '192.0.2.0/25', serviceRange: '192.0.2.128/25' });
  const contents = [sample, { ...sample, port: 81, affinityMs: 1_000 }].map((rule) => ruleContents(rule, 'ip'));
  return checkTable({ subject: 'Services', name: `ip ${servicesTable}`, empty, contents }, run);
}
