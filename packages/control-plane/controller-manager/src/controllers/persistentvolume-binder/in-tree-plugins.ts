import type { PersistentVolume } from '@flotilla/api';
import { volumeAnnotations } from '@flotilla/controller-kit';

/** Kubernetes keeps a volume with this finalizer until its built-in plugin has deleted the data. */
export const inTreeFinalizer = 'kubernetes.io/pv-controller';

/**
 * Whether a volume imported from Kubernetes still has `kubernetes.io/pv-controller`, although its reclaim
 * policy is not Delete.
 */
export function hasObsoleteFinalizer({ metadata: { annotations, finalizers }, spec }: PersistentVolume): boolean {
  return (
    finalizers?.includes(inTreeFinalizer) === true &&
    isInTreePlugin(annotations?.[volumeAnnotations.provisionedBy] ?? '') &&
    spec?.persistentVolumeReclaimPolicy !== 'Delete'
  );
}

/** Whether a provisioner name is reserved for Kubernetes' built-in plugins, which Flotilla lacks. */
export function isInTreePlugin(provisioner: string): boolean {
  return provisioner.startsWith('kubernetes.io/');
}

export function missingPluginMessage(provisioner: string): string {
  return `no volume plugin matched name: ${provisioner}`;
}
