import type { Pod } from '@flotilla/api';

/** Whether a built-in controller or a kubelet replaces the pod. An operator might not. */
export function isRecreated({ metadata }: Pod): boolean {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  return ['v1', 'apps/v1', 'batch/v1'].includes(owner?.apiVersion ?? '');
}

/** The pod as it was before it was scheduled. */
export function unscheduled(pod: Pod): Pod {
  const { nodeName: _node, ephemeralContainers: _debuggers, ...spec } = pod.spec;
  const qosClass = pod.status?.qosClass;
  return { ...pod, spec, status: { phase: 'Pending', ...(qosClass !== undefined && { qosClass }) } };
}
