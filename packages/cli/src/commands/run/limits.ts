/** How often the pod or Job of `flotilla run` is read while it is awaited. */
export const pollMs = 200;
/** `why` is asked this often while a pod has not started. A cause that it gives twice in a row ends the wait. */
export const diagnosisIntervalMs = 3_000;
/** How long the pod's status may take to show the exit code after the output has ended. */
export const exitStatusMsMax = 30_000;
/** How long that usually takes at most. */
export const statusLagMs = 3_000;
/** How long the removal may take beyond the pod's grace period. */
export const removalMsMax = 10_000;
