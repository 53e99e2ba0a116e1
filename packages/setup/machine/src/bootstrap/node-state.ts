import type { Node } from '@flotilla/api';

export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
/** On a Node: its machine must stop for good. */
export const retiredAnnotation = 'flotilla.local/retired';

export function isControlPlane({ metadata }: Node): boolean {
  return metadata.labels?.[controlPlaneLabel] !== undefined;
}

export function internalAddress({ status }: Node): string {
  return status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '';
}
