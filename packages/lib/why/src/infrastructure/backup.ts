import { backupAnnotations, type Persisted, resourceTypes } from '@flotilla/api';
import { type Finding, finding } from '../finding.js';
import { kubectl } from '../text.js';
import { secondsSince, type View } from '../view.js';

/** Reports scheduled backups that failed or are overdue, and PersistentVolumes whose data has yet to be restored. */
export function backupProblems(view: View): readonly Finding[] {
  return [
    ...(view.list(resourceTypes.configMaps, 'kube-system') ?? []).flatMap((status) => scheduleProblems(view, status)),
    ...(view.list(resourceTypes.persistentVolumes) ?? []).flatMap(pendingRestore),
  ];
}

function scheduleProblems(view: View, status: Persisted): readonly Finding[] {
  const { name, annotations = {} } = status.metadata;
  const host = annotations[backupAnnotations.host];
  const error = annotations[backupAnnotations.lastError];
  const isOverdue = secondsSince(view, annotations[backupAnnotations.overdueAfter]) > 0;
  if (host === undefined || (error === undefined && !isOverdue)) return [];
  const evidence = [error, `Last successful backup: ${annotations[backupAnnotations.lastSuccess] ?? 'none'}`];
  if (error !== undefined) {
    const cause = `The scheduled backup on ${host} failed`;
    const fix = 'Correct the error. The backup is retried within an hour, or immediately when you set the schedule again.';
    return [finding(status, { reason: 'BackupFailed', cause, evidence, fix })];
  }
  const cause = `The scheduled backup on ${host} is overdue`;
  const fix = `Start ${host}. If it was replaced, run "flotilla backup schedule" on a control plane, and delete the ConfigMap kube-system/${name} if this problem remains.`;
  return [finding(status, { reason: 'BackupOverdue', cause, evidence, fix })];
}

export function pendingRestore(volume: Persisted): readonly Finding[] {
  const { name, annotations } = volume.metadata;
  const state = annotations?.[backupAnnotations.restorePending];
  if (state === undefined) return [];
  return [
    finding(volume, {
      reason: 'VolumeNotRestored',
      cause: `The data of volume ${name} has not been restored to a node yet`,
      evidence: [state],
      fix: 'Keep the control plane that ran "flotilla backup restore" running. If the volume waits for a node, join one or choose one.',
      command: kubectl(undefined, 'annotate', 'pv', name, `${backupAnnotations.restoreTo}=NODE`),
    }),
  ];
}
