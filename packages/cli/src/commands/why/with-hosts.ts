import { StatusError } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { allHosts, hasAdminKubeconfig, type StateDir } from '@flotilla/cluster';
import { ControlClient } from '@flotilla/supervisor';
import { type HostProblems, type Report, withHostProblems } from '@flotilla/why';
import { checkingOwnMember } from '../own-member.ts';
import { isUsersMistake } from './machine-state.ts';

/** How long the API may take to respond while a supervisor knows of a fault, which may be that of the API. */
const apiTimeoutMs = 5_000;

/**
 * Diagnoses the state directory's cluster, including what only its supervisor knows. That part works without the API.
 * @param isWholeCluster otherwise a host's problems are added only if they explain a finding, or if the API fails
 */
export async function reportWithHosts(
  client: ApiClient,
  state: StateDir,
  diagnose: () => Promise<Report>,
  isWholeCluster: boolean,
): Promise<Report> {
  // Ignore a failure: the user may have a kubeconfig, but no access to the state directory.
  const hosts = await hostProblems(state).catch(() => []);
  if (hosts.length === 0) return isWholeCluster ? checkingOwnMember(state, diagnose()) : diagnose();
  const ifResponding = async () => {
    await client.requestText({ method: 'GET', path: '/version', signal: AbortSignal.timeout(apiTimeoutMs) }).catch((error) => {
      if (!(error instanceof StatusError)) throw error;
    });
    return diagnose();
  };
  try {
    if (isWholeCluster) return withHostProblems(await checkingOwnMember(state, ifResponding()), hosts);
    const report = await ifResponding();
    return withHostProblems(report, hosts, report.incomplete === true);
  } catch (error) {
    if (isUsersMistake(error)) throw error;
    const skipped = [`the cluster's objects, because the API does not respond: ${errorMessage(error)}`];
    return withHostProblems({ summary: '', findings: [], skipped, ...(!isWholeCluster && { checkedNothing: true }) }, hosts);
  }
}

async function hostProblems(state: StateDir): Promise<readonly HostProblems[]> {
  const saved = state.load();
  if (saved === undefined || !hasAdminKubeconfig(saved)) return [];
  const problems = await new ControlClient(state).problems();
  return [...new Set(problems.map(({ host }) => host))].map((host) => ({
    host,
    address: allHosts(saved.cluster).find(({ name }) => name === host)?.address,
    clauses: problems.filter((problem) => problem.host === host).map(({ clause }) => clause),
  }));
}
