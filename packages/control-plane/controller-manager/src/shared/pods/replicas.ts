import type { Persisted, Pod } from '@flotilla/api';
import { substitutedUid } from '@flotilla/api';
import { podCondition, podIsActive, podIsReady } from '@flotilla/controller-kit';

/** A pod, and the additional pods that were started because its node was lost. Everything that counts pods counts them as one. */
export interface Replica {
  readonly original: Persisted<Pod>;
  readonly substitutes: readonly Persisted<Pod>[];
}

/** Groups pods into replicas. A substitute whose original is gone or terminating is a replica itself. */
export function replicasOf(pods: readonly Persisted<Pod>[]): readonly Replica[] {
  const byUid = new Map<string, { original: Persisted<Pod>; substitutes: Persisted<Pod>[] }>();
  for (const pod of pods) {
    if (substitutedUid(pod) === undefined) byUid.set(pod.metadata.uid, { original: pod, substitutes: [] });
  }

  const successors: Replica[] = [];
  for (const pod of pods) {
    const uid = substitutedUid(pod);
    if (uid === undefined) continue;
    const replica = byUid.get(uid);
    if (replica !== undefined && podIsActive(replica.original)) replica.substitutes.push(pod);
    else successors.push({ original: pod, substitutes: [] });
  }
  return [...byUid.values(), ...successors];
}

export function podsOf({ original, substitutes }: Replica): readonly Persisted<Pod>[] {
  return [original, ...substitutes];
}

/** The pod whose state is the replica's: the one that has been ready longest, and so is available first, or else the original. */
function representativeOf(replica: Replica): Persisted<Pod> {
  if (replica.substitutes.length === 0) return replica.original;
  const readySince = (pod: Pod) => podCondition(pod, 'Ready')?.lastTransitionTime ?? '';
  const ready = podsOf(replica).filter((pod) => podIsActive(pod) && podIsReady(pod));
  return ready.sort((a, b) => readySince(a).localeCompare(readySince(b)))[0] ?? replica.original;
}

export function onePerReplica(pods: readonly Persisted<Pod>[]): readonly Persisted<Pod>[] {
  if (pods.every((pod) => substitutedUid(pod) === undefined)) return pods;
  return replicasOf(pods).map(representativeOf);
}
