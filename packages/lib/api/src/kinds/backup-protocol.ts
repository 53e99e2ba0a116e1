/** The annotations that `flotilla backup`, the kubelet and `flotilla why` share. */
export const backupAnnotations = {
  /** On a pod: a command, as a JSON array, that replaces pausing the pod. */
  preHook: 'backup.flotilla.local/pre-hook',
  postHook: 'backup.flotilla.local/post-hook',
  hookContainer: 'backup.flotilla.local/hook-container',
  hookTimeout: 'backup.flotilla.local/hook-timeout',
  /** On a PersistentVolume whose data is not on a node yet. The value is the reason. */
  restorePending: 'backup.flotilla.local/restore-pending',
  /** On a PersistentVolume with a pending restore: the node that gets the data. */
  restoreTo: 'backup.flotilla.local/restore-to',
  /** On a schedule's ConfigMap in `kube-system`: the host that runs the schedule. */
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
