import type { Persisted } from '@flotilla/api';
import { type Finding, refKey } from './finding.ts';
import { addons } from './infrastructure/addons.ts';
import { processFinding } from './infrastructure/probes.ts';
import type { Report } from './report.ts';
import { tally } from './text.ts';

/** What a supervisor knows to be wrong on a host. */
export interface HostProblems {
  readonly host: string;
  readonly address: string | undefined;
  /** Such as `dns-1 is stopped`. */
  readonly clauses: readonly string[];
}

/** Whether a finding is the outage of an add-on, and a clause is about one of its processes. */
function isOutageOf({ reason, chain }: Finding, clauses: readonly string[]): boolean {
  const root = chain.at(-1);
  const addon = addons.find(({ namespace, service }) => root?.namespace === namespace && root.name === service);
  if (reason !== 'NoEndpoints' || addon === undefined) return false;
  return clauses.some((clause) => clause.startsWith(addon.component));
}

/** Makes an outage the evidence for its cause, which then affects the same objects. */
function explaining(found: Finding, outage: Finding): Finding {
  return {
    ...found,
    evidence: [`${outage.cause}.`, ...outage.evidence, ...found.evidence],
    chain: [...outage.chain, ...found.chain.slice(-1)],
    affected: [...new Map([...outage.affected, ...found.affected].map((ref) => [refKey(ref), ref])).values()],
  };
}

/**
 * Adds what the API cannot show: hosts that are not Nodes, and the cause of its own outage. If a finding already
 * says that the host is down, its problems are evidence for that. They replace the outage of an add-on that they explain.
 * @param addsUnrelated false to omit the problems that explain no finding
 */
export function withHostProblems(report: Report, hosts: readonly HostProblems[], addsUnrelated = true): Report {
  let { findings } = report;
  for (const { host, address, clauses } of hosts) {
    const isOfNode = ({ chain }: Finding) => chain.at(-1)?.kind === 'Node' && chain.at(-1)?.name === host;
    const isOfHost = (other: Finding) =>
      other.chain.at(-1)?.kind === 'ComponentStatus'
        ? other.cause.includes(`(${address})`)
        : isOfNode(other) && ['NodeUnreachable', 'KubeletUnreachable'].includes(other.reason);
    // The cast is safe, because the finding only needs a reference to the host.
    const own = processFinding({ apiVersion: '', kind: 'Host', metadata: { name: host } } as Persisted, `host ${host}`, clauses);
    const down = findings.find(isOfHost);
    const known = findings.find((other) => other.reason === own.reason && isOfNode(other));
    const outages = report.findings.filter((other) => isOutageOf(other, clauses));

    if (down !== undefined) {
      const isGenericFix = own.fix.command === 'flotilla status';
      const fix = isGenericFix ? down.fix : own.fix;
      findings = findings.map((other) =>
        other === down ? { ...other, evidence: [`${own.cause}.`, ...other.evidence], fix } : other,
      );
    } else if (outages.length > 0 || (known === undefined && addsUnrelated)) {
      const others = findings.filter((other) => other !== known && !outages.includes(other));
      findings = [outages.reduce(explaining, known ?? own), ...others];
    }
  }

  if (findings.length === report.findings.length) return { ...report, findings };
  const rest = /^(?:No problems|\d+ problems?) found(.*)/s.exec(report.summary)?.[1] ?? `. ${report.summary}`.trim();
  return { ...report, findings, summary: `${tally(findings)}${rest}` };
}
