import { claimNameOf, type Pod } from '@flotilla/api';

/** A claim, as `NAMESPACE/NAME`, and the node of a running pod that mounts it. */
export type ClaimUse = readonly [claim: string, node: string];

/** Block devices are not mounted. */
export function claimsUsedBy(pod: Pod): readonly ClaimUse[] {
  if (pod.status?.phase !== 'Running' || pod.metadata.deletionTimestamp !== undefined) return [];
  const { containers, initContainers = [], volumes = [], nodeName = '' } = pod.spec;
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes
    .filter((volume) => mounts.some(({ name }) => name === volume.name))
    .flatMap((volume) => claimNameOf(pod, volume) ?? [])
    .map((claim) => [`${pod.metadata.namespace}/${claim}`, nodeName]);
}
