import {
  claimNamesOf,
  isExcludedFromBackups,
  isReady,
  type Persisted,
  type PersistentVolumeClaim,
  parseApiVersion,
  quantityValue,
  resourceTypes,
} from '@flotilla/api';
import { compareText } from '@flotilla/base';
import type { Survey, Workload } from '@flotilla/deploy/summary';
import { containersOf, listAt, podSpecOf, textAt } from '@flotilla/records';
import { lastCompleteBackup, refOf, type View } from '@flotilla/why';
import type { Service, Volume } from './report-types.ts';

type Claim = Persisted<PersistentVolumeClaim>;

function specOf({ object }: Workload): unknown {
  const type = { ...parseApiVersion(object.apiVersion ?? ''), kind: object.kind ?? '', plural: '', namespaced: true };
  return podSpecOf({ type }, object);
}

export function serviceOf(workload: Workload, memoryOf: Survey['memoryOf']): Service {
  const { object, pods, replicas } = workload;
  const newest = pods
    .toSorted((a, b) => compareText(a.metadata.creationTimestamp ?? '', b.metadata.creationTimestamp ?? ''))
    .at(-1);
  const logs = object.kind === 'CronJob' ? newest : object;
  return {
    ...refOf(object),
    replicas,
    lastRun: replicas === undefined ? newest?.status?.phase : undefined,
    restarts: pods.flatMap(({ status }) => status?.containerStatuses ?? []).reduce((sum, one) => sum + one.restartCount, 0),
    memoryBytes: memoryOf(pods),
    images: [...new Set(containersOf(specOf(workload)).flatMap((container) => textAt(container, 'image') ?? []))],
    logs: logs && refOf(logs),
  };
}

/** The application's own claims, and the others that its workloads mount, such as those of a StatefulSet. */
export function volumesOf(view: View, workloads: readonly Workload[], own: readonly Claim[]): readonly Volume[] {
  const mounts = workloads.flatMap((workload) => {
    const { name: user, namespace } = workload.object.metadata;
    const declared = listAt(specOf(workload), 'volumes').flatMap(
      (one) => textAt(one, 'persistentVolumeClaim', 'claimName') ?? [],
    );
    return [...new Set([...declared, ...workload.pods.flatMap(claimNamesOf)])].flatMap((name) => {
      const claim = view.get(resourceTypes.persistentVolumeClaims, namespace, name);
      return claim ? { claim, user } : [];
    });
  });

  return [...new Set([...own, ...mounts.map(({ claim }) => claim)])].map((claim) => {
    const size = claim.status?.capacity?.['storage'] ?? claim.spec.resources?.requests?.['storage'];
    return {
      ...refOf(claim),
      users: mounts.filter((mount) => mount.claim === claim).map(({ user }) => user),
      sizeBytes: size === undefined ? undefined : quantityValue(size),
      usedBytes: usedBytesOf(view, claim),
      backup: backupOf(view, claim),
    };
  });
}

function usedBytesOf(view: View, { metadata, spec }: Claim): number | undefined {
  const node = view.get(resourceTypes.nodes, undefined, metadata.annotations?.['volume.kubernetes.io/selected-node'] ?? '');
  return node && isReady(node) ? view.disk(node)?.volumes?.find(({ name }) => name === spec.volumeName)?.usedBytes : undefined;
}

/** The cluster records only when its last complete backup ended, and not which volumes that has. */
function backupOf(view: View, { metadata, spec }: Claim): Volume['backup'] {
  if (isExcludedFromBackups(metadata.annotations)) return 'excluded';
  if (spec.volumeName === undefined) return 'none';

  const volume = view.get(resourceTypes.persistentVolumes, undefined, spec.volumeName);
  if (volume === null) return 'gone';
  if (volume === undefined || view.list(resourceTypes.configMaps, 'kube-system') === undefined) return 'unknown';
  const time = lastCompleteBackup(view);
  const createdMs = Math.max(...[metadata, volume.metadata].map(({ creationTimestamp }) => Date.parse(creationTimestamp ?? '')));
  return time !== undefined && Date.parse(time) > createdMs ? { time } : 'none';
}
