import {
  type KubernetesObject,
  type LevelVersion,
  levelVersionText,
  podSecurityViolations,
  violationReasons,
} from '@flotilla/api';
import { type Clock, sleep } from '@flotilla/base';

/** The maximum number of pods checked when a namespace's labels change, as in Kubernetes. */
const checkedPodsMax = 3_000;
/** The time limit for listing and checking them. */
const checkTimeoutMs = 1_000;

/** Returns warnings about existing pods that violate a new enforce level. They are not evicted. */
export async function warningsOnPods(
  namespace: string,
  level: LevelVersion,
  listing: Promise<readonly KubernetesObject[]>,
  clock: Clock,
): Promise<readonly string[]> {
  const deadlineMs = clock.monotonicMs() + checkTimeoutMs;
  const listed = new AbortController();
  const timeout = sleep(clock, checkTimeoutMs, listed.signal).then(() => undefined);
  // The check only warns, so its failure must not prevent a stricter level.
  const found = await Promise.race([listing, timeout]).catch(() => undefined);
  listed.abort();
  if (found === undefined) return ['failed to list pods while checking new PodSecurity enforce level'];
  const pods = oneOfEachControllerFirst(found);
  let checked = 0;
  const namesByReason = new Map<string, string[]>();
  for (const pod of pods) {
    if (checked === checkedPodsMax || clock.monotonicMs() > deadlineMs) break;
    checked++;
    // The cast is safe, because the caller passes only pods.
    const reason = violationReasons(podSecurityViolations(level, pod as object));
    if (reason !== '') namesByReason.set(reason, [...(namesByReason.get(reason) ?? []), pod.metadata.name ?? '']);
  }
  const shown = JSON.stringify(levelVersionText(level));
  return [
    ...(checked === pods.length
      ? []
      : [`new PodSecurity enforce level only checked against the first ${checked} of ${pods.length} existing pods`]),
    ...(namesByReason.size === 0
      ? []
      : [`existing pods in namespace ${JSON.stringify(namespace)} violate the new PodSecurity enforce level ${shown}`]),
    ...[...namesByReason].map(([reason, names]) => `${describePods(names)}: ${reason}`).sort(),
  ];
}

function describePods(names: readonly string[]): string {
  const [first = ''] = [...names].sort();
  if (names.length === 1) return first;
  return names.length === 2 ? `${first} (and 1 other pod)` : `${first} (and ${names.length - 1} other pods)`;
}

/**
 * Puts one pod per controller first. Replicas are alike, so a truncated check covers more this way.
 */
function oneOfEachControllerFirst(pods: Iterable<KubernetesObject>): readonly KubernetesObject[] {
  const seen = new Set<string>();
  const [first, rest]: [KubernetesObject[], KubernetesObject[]] = [[], []];
  for (const pod of pods) {
    const controller = pod.metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid;
    if (controller !== undefined && seen.has(controller)) rest.push(pod);
    else first.push(pod);
    if (controller !== undefined) seen.add(controller);
  }
  return [...first, ...rest];
}
