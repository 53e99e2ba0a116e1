import {
  backupAnnotations,
  backupScheduleLabel,
  isExcludedFromBackups,
  isFileClaim,
  type KubernetesObject,
  resourceTypes,
} from '@flotilla/api';
import { ignoreForbidden, kindOf, listAt } from '@flotilla/records';
import type { Checks } from './dry-run.ts';
import type { Step } from './step.ts';

/** Says if an application gets its first claim in a cluster that has no backup schedule. */
export async function checkFirstClaim({ session, warnings, unchecked }: Checks, steps: readonly Step[]): Promise<void> {
  const withData = steps.filter((step) => claimsOf(step).some(({ metadata }) => !isExcludedFromBackups(metadata?.annotations)));
  if (withData.length === 0 || withData.some(({ live }) => live !== undefined)) return;

  const { client, signal } = session;
  const schedules = await client
    .resource(resourceTypes.configMaps)
    .list({ namespace: 'kube-system', labelSelector: backupScheduleLabel, signal })
    .catch(ignoreForbidden);
  if (schedules === undefined) {
    unchecked.push("whether anything backs up the application's data; ask the cluster's administrator");
    return;
  }

  // The status of a schedule outlasts a restore that does not continue it.
  if (schedules.items.some(({ metadata }) => metadata.annotations?.[backupAnnotations.nextBackup] !== undefined)) return;
  warnings.push(
    `nothing backs up the application's data, because no backup is scheduled; run "flotilla backup schedule" on a control plane`,
  );
}

function claimsOf(step: Step): readonly Partial<KubernetesObject>[] {
  if (kindOf(step) === 'PersistentVolumeClaim') return isFileClaim(step.object) ? [] : [step.object];
  // The cast is safe, because the API has accepted the StatefulSet.
  return kindOf(step) === 'StatefulSet.apps'
    ? (listAt(step.object, 'spec', 'volumeClaimTemplates') as readonly KubernetesObject[])
    : [];
}
