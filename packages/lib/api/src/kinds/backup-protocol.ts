/** The annotations that `flotilla backup`, the kubelet and `flotilla why` share. */
export const backupAnnotations = {
  /** Pod annotation: a command, as a JSON array, that a volume backup runs instead of pausing the pod. */
  preHook: 'backup.flotilla.local/pre-hook',
  postHook: 'backup.flotilla.local/post-hook',
  hookContainer: 'backup.flotilla.local/hook-container',
  hookTimeout: 'backup.flotilla.local/hook-timeout',
  /** Marks a PersistentVolume whose data has not been restored to a node yet. The value is the reason. */
  restorePending: 'backup.flotilla.local/restore-pending',
  /** PersistentVolume annotation: the node to which a pending restore writes the data. */
  restoreTo: 'backup.flotilla.local/restore-to',
  /** Annotation on a backup schedule's ConfigMap in `kube-system`: the host that runs the scheduled backups. */
  host: 'backup.flotilla.local/host',
  lastSuccess: 'backup.flotilla.local/last-success',
  lastError: 'backup.flotilla.local/last-error',
  overdueAfter: 'backup.flotilla.local/overdue-after',
} as const;

/** A local PersistentVolume, in a request to the kubelet's `/volumeBackups`. */
export interface BackupVolume {
  readonly name: string;
  readonly claim?: { readonly namespace: string; readonly name: string } | undefined;
}

/**
 * The frame types in the response of `/volumeBackups/copy`. A frame is a type byte, a big-endian
 * 32-bit length and a payload. The copies are valid only if the last frame is `done`.
 */
export const volumeFrames = { data: 1, endOfVolume: 2, heartbeat: 3, error: 4, done: 5 } as const;
export const volumeFrameHeaderBytes = 5;
