import { equalJson, isReady, type KubernetesObject, type Pod, resourceTypes } from '@flotilla/api';
import { countAt, fieldAt, kindOf, podSpecOf, textAt } from '../objects.js';
import { writableClaimsOf } from '../plan/claims.js';
import type { Live, Session } from '../session.js';
import { statusesOf } from '../wait/judge.js';
import { isOfRevision, isOwnedBy, listRevisions, listSelected } from '../wait/revisions.js';

/**
 * Whether a new container has started on a workload's claim in place of the earlier one. It may be converting the data,
 * which the earlier version could then not read, or could damage.
 * @param earlier the workload before the release
 */
export async function hasStartedOnClaim(session: Session, workload: Live, earlier: KubernetesObject): Promise<boolean> {
  const { live } = workload;
  const writers = writableClaimsOf(workload, live).flatMap(({ containers }) => containers);
  const isSame = equalJson(
    fieldAt(earlier, 'spec', 'template') ?? podSpecOf(workload, earlier),
    fieldAt(live, 'spec', 'template') ?? podSpecOf(workload, live),
  );
  if (writers.length === 0 || isSame || kindOf(workload) === 'CronJob.batch') return false;
  if (kindOf(workload) === 'Pod') return true;

  const runsBeside = kindOf(workload) === 'Deployment.apps' && textAt(live, 'spec', 'strategy', 'type') !== 'Recreate';
  const [pods, revisions] = await Promise.all([
    listSelected(session, resourceTypes.pods, live),
    listRevisions(session, workload, live),
  ]);
  if (pods === undefined || revisions === undefined)
    return !runsBeside || countAt(live, 'status', 'updatedReplicas') === countAt(live, 'status', 'replicas');

  // Every revision after the earlier one is new, because an interrupted release may have come in between.
  const earlierTemplate = fieldAt(earlier, 'spec', 'template');
  const old = revisions.filter(({ template }) => equalJson(template, earlierTemplate));
  const isOld = (pod: (typeof pods)[number]) => old.some(({ id, uid }) => isOwnedBy(pod, uid) || isOfRevision(pod, id));
  if (runsBeside && pods.some((pod) => isOld(pod) && isReady(pod) && pod.metadata.deletionTimestamp === undefined)) return false;
  return pods.some((pod) => !isOld(pod) && hasRun(pod, writers));
}

function hasRun(pod: Pod, containers: readonly string[]): boolean {
  return statusesOf(pod).some(({ name, state, lastState }) => {
    const ended = state?.terminated ?? lastState?.terminated;
    return containers.includes(name) && (state?.running !== undefined || (ended !== undefined && ended.reason !== 'StartError'));
  });
}
