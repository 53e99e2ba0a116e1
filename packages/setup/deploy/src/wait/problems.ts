import { isReady, resourceTypes } from '@flotilla/api';
import { diagnose, type Finding } from '@flotilla/why';
import { isJob, type Named } from '../objects.js';
import type { Session } from '../session.js';
import type { Observation } from './observe.js';

/** The pods of a workload mostly share one cause. */
const diagnosedPodsMax = 2;

/** Asks `why` about a workload or Job, without the faults of the pods that the release replaces. */
export async function problemsOf(
  session: Session,
  named: Named,
  { object, pods = [] }: Observation,
): Promise<readonly Finding[]> {
  const { client } = session;
  const isProblem = ({ isNormal }: Finding) => isNormal !== true;
  if (isJob(named)) return (await diagnose(client, named.type, object)).findings.filter(isProblem);

  const restartsOf = (pod: (typeof pods)[number]) =>
    Math.max(0, ...(pod.status?.containerStatuses ?? []).map((one) => one.restartCount));
  const unready = pods.filter((pod) => !isReady(pod)).sort((a, b) => restartsOf(b) - restartsOf(a));
  if (unready.length === 0) {
    const { findings } = await diagnose(client, named.type, object);
    return findings.filter((found) => isProblem(found) && found.chain.every(({ kind }) => kind !== 'Pod'));
  }

  const reports = await Promise.all(unready.slice(0, diagnosedPodsMax).map((pod) => diagnose(client, resourceTypes.pods, pod)));
  const findings = reports.flatMap((report) => report.findings).filter(isProblem);
  return findings.filter(({ id }, index) => findings.findIndex((other) => other.id === id) === index);
}
