import type { KubernetesObject } from '@flotilla/api';

const managedBy = 'ipaddress.kubernetes.io/managed-by';
const allocator = 'ipallocator.k8s.io';

/** The labels of a Service's IPAddress. */
export function allocatorLabels(family: string): Record<string, string> {
  return { 'ipaddress.kubernetes.io/ip-family': family, [managedBy]: allocator };
}

/** Whether an IPAddress shows a Service's cluster IP. Any other reserves its address. */
export function isOfAllocator({ metadata }: KubernetesObject): boolean {
  return metadata.labels?.[managedBy] === allocator;
}
