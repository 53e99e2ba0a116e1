import {
  type Draft,
  type KubernetesObject,
  type LevelVersion,
  levelVersionText,
  podSecurityViolations,
  violationReasons,
} from '@flotilla/api';
import { type Clock, within } from '@flotilla/base';

/** Limits on listing and examining pods, because the update of the namespace waits for both. */
const budgetMs = 1_000;
const examinedPodsMax = 3_000;

/** The result for one pod. `reason` is empty if the level admits the pod. */
interface Finding {
  readonly name: string;
  readonly reason: string;
}

/** Returns warnings about the pods in a namespace that its new enforce level would not admit. */
export async function warningsOnPods(
  namespace: string,
  level: LevelVersion,
  listing: Promise<readonly KubernetesObject[]>,
  clock: Clock,
): Promise<readonly string[]> {
  const deadlineMs = clock.monotonicMs() + budgetMs;
  // The check only warns, so its failure must not prevent a stricter level.
  const pods = await within(clock, budgetMs, () => listing).catch(() => undefined);
  if (pods === undefined) return ['failed to list pods while checking new PodSecurity enforce level'];

  const findings: Finding[] = [];
  for (const pod of sampleOf(pods)) {
    if (clock.monotonicMs() > deadlineMs) break;
    findings.push(examine(pod, level));
  }

  return [...coverageWarnings(findings.length, pods.length), ...violationWarnings(findings, namespace, level)];
}

/** The pods of one controller are usually alike, so the sample starts with one pod of each. A pod without a controller stands for itself. */
function sampleOf(pods: readonly KubernetesObject[]): readonly KubernetesObject[] {
  const workloads = groupsOf(pods, (pod) => pod.metadata.ownerReferences?.find(({ controller }) => controller)?.uid ?? pod);
  const representatives = workloads.map(([first]) => first);
  return [...new Set([...representatives, ...pods])].slice(0, examinedPodsMax);
}

function examine(pod: KubernetesObject, level: LevelVersion): Finding {
  // The cast is safe, because the checks only read the pod.
  const violations = podSecurityViolations(level, pod as Draft<KubernetesObject>);
  return { name: pod.metadata.name ?? '', reason: violationReasons(violations) };
}

function coverageWarnings(examined: number, total: number): string[] {
  if (examined === total) return [];
  return [`new PodSecurity enforce level only checked against the first ${examined} of ${total} existing pods`];
}

/** Returns a heading and one line for each reason, which names the alphabetically first pod and counts the others. */
function violationWarnings(findings: readonly Finding[], namespace: string, level: LevelVersion): string[] {
  const violators = findings.filter(({ reason }) => reason !== '').sort((a, b) => (a.name < b.name ? -1 : 1));
  if (violators.length === 0) return [];

  const lines = groupsOf(violators, ({ reason }) => reason).map(([{ name, reason }, ...others]) => {
    if (others.length === 0) return `${name}: ${reason}`;
    return `${name} (and ${others.length} other ${others.length === 1 ? 'pod' : 'pods'}): ${reason}`;
  });
  const heading = `existing pods in namespace ${JSON.stringify(namespace)} violate the new PodSecurity enforce level ${JSON.stringify(levelVersionText(level))}`;
  return [heading, ...lines.sort()];
}

/** Groups items by key, in their order. */
function groupsOf<T>(items: readonly T[], keyOf: (item: T) => unknown): [T, ...T[]][] {
  const groups = new Map<unknown, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return [...groups.values()];
}
