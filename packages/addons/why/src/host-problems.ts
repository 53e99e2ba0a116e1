import type { Persisted } from '@flotilla/api';
import type { Finding } from './finding.ts';
import { addons } from './infrastructure/addons.ts';
import { processFinding } from './infrastructure/probes.ts';
import type { Report } from './report.ts';
import { count } from './text.ts';

/** What a supervisor knows to be wrong on a host. */
export interface HostProblems {
  readonly host: string;
  readonly address: string | undefined;
  /** Such as `dns-1 is stopped`. */
  readonly clauses: readonly string[];
}

/** Whether a finding is the outage of an add-on, and each clause is about one of its processes. */
function isOutageOf({ reason, chain }: Finding, clauses: readonly string[]): boolean {
  const root = chain.at(-1);
  const addon = addons.find(({ namespace, service }) => root?.namespace === namespace && root.name === service);
  if (reason !== 'NoEndpoints' || addon === undefined) return false;
  return clauses.every((clause) => clause.startsWith(addon.component));
}

/**
 * Adds what the API cannot show: hosts that are not Nodes, and the cause of its own outage. If a finding already
 * says that the host or its add-on is down, its problems are evidence for that.
 */
export function withHostProblems(report: Report, hosts: readonly HostProblems[]): Report {
  let { findings } = report;
  for (const { host, address, clauses } of hosts) {
    const isOfNode = ({ chain }: Finding) => chain.at(-1)?.kind === 'Node' && chain.at(-1)?.name === host;
    const isOfHost = (other: Finding) =>
      other.chain.at(-1)?.kind === 'ComponentStatus'
        ? other.cause.includes(`(${address})`)
        : isOfNode(other) && ['NodeUnreachable', 'KubeletUnreachable'].includes(other.reason);
    const down = findings.find(isOfHost) ?? findings.find((other) => isOutageOf(other, clauses));
    // The cast is safe, because the finding only needs a reference to the host.
    const own = processFinding({ apiVersion: '', kind: 'Host', metadata: { name: host } } as Persisted, `host ${host}`, clauses);

    if (down !== undefined) {
      const isGenericFix = own.fix.command === 'flotilla status';
      const fix = isGenericFix ? down.fix : own.fix;
      findings = findings.map((other) =>
        other === down ? { ...other, evidence: [`${own.cause}.`, ...other.evidence], fix } : other,
      );
    } else if (!findings.some((other) => other.reason === own.reason && isOfNode(other))) {
      findings = [own, ...findings];
    }
  }

  if (findings.length === report.findings.length) return { ...report, findings };
  return { ...report, findings, summary: `${count(findings.length, 'problem')} found.` };
}
