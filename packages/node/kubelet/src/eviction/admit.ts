import { isConsolePod, type Pod } from '@flotilla/api';
import { tolerates } from '@flotilla/controller-kit';
import type { PressureCondition } from '../configuration/eviction-thresholds.ts';
import type { AdmissionRejection } from '../pod-model/admission.ts';
import { isCritical } from '../pod-model/critical.ts';

const memoryTaint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' } as const;

/** Rejects a pod while the node is under pressure, with Kubernetes' reason and message. */
export function pressureRejection(pod: Pod, conditions: ReadonlySet<PressureCondition>): AdmissionRejection | undefined {
  // The owner needs a console to delete data from a full disk.
  const applying = isConsolePod(pod) ? conditions.difference(new Set(['DiskPressure'])) : conditions;
  if (admits(pod, applying)) return undefined;
  return { reason: 'Evicted', message: `The node had condition: [${[...conditions].join(' ')}]. ` };
}

/**
 * Critical pods are always admitted. Under memory pressure alone, so are pods that are not
 * BestEffort or that tolerate the memory-pressure taint.
 */
function admits(pod: Pod, conditions: ReadonlySet<PressureCondition>): boolean {
  if (conditions.size === 0 || isCritical(pod)) return true;
  if (conditions.size > 1 || !conditions.has('MemoryPressure')) return false;
  return (
    pod.status?.qosClass !== 'BestEffort' || (pod.spec.tolerations ?? []).some((toleration) => tolerates(toleration, memoryTaint))
  );
}
