import type { StateDir } from '@flotilla/cluster';
import type { Report } from '@flotilla/why';

/**
 * Corrects a report that finds no quorum, or a failure to get one, if only this host's store member is out.
 * @throws the diagnosis' error otherwise
 */
export async function checkingOwnMember(state: StateDir, diagnosis: Promise<Report>): Promise<Report> {
  const [result] = await Promise.allSettled([diagnosis]);
  if (result.status === 'fulfilled' && !result.value.findings.some(({ reason }) => reason === 'NoQuorum')) return result.value;
  const { leftOutMember } = await import('@flotilla/machine');
  // Without access to the state directory, the report stands.
  const leftOut = await leftOutMember(state).catch(() => undefined);
  if (leftOut === undefined) return diagnosis;
  const chain = [{ apiVersion: 'v1', kind: 'ComponentStatus', name: 'etcd-0' }];
  const reason = 'StoreMemberLeftOut';
  return {
    summary: 'Run this command on another control plane to check the rest of the cluster.',
    findings: [{ id: reason, reason, cause: leftOut.cause, evidence: [], fix: { text: leftOut.fix }, chain, affected: chain }],
    skipped: [],
  };
}
