import type { Device, DeviceClaim, DeviceClass, Persisted, ResourceClaim, ResourceSlice, ResourceSliceSpec } from '@flotilla/api';

const apiVersion = 'resource.k8s.io/v1';
export const driver = 'gpu.example';

export const selector = (expression: string) => ({ cel: { expression } });

export function makeClass(name: string, spec: DeviceClass['spec'] = {}): DeviceClass {
  return {
    apiVersion,
    kind: 'DeviceClass',
    metadata: { name },
    spec: { selectors: [selector(`device.driver == "${driver}"`)], ...spec },
  };
}

/** A pool of one slice, named after its node. */
export function makeSlice(nodeName: string, devices: readonly Device[], spec: Partial<ResourceSliceSpec> = {}): ResourceSlice {
  const pool = { name: nodeName, generation: 1, resourceSliceCount: 1 };
  const placement = spec.nodeSelector === undefined && spec.allNodes === undefined && { nodeName };
  return {
    apiVersion,
    kind: 'ResourceSlice',
    metadata: { name: nodeName },
    spec: { driver, pool, ...placement, devices, ...spec },
  };
}

export function makeClaim(name: string, devices: DeviceClaim): Persisted<ResourceClaim> {
  const metadata = {
    name,
    namespace: 'default',
    uid: `uid-${name}`,
    resourceVersion: '1',
    creationTimestamp: '2026-01-01T00:00:00Z',
  };
  return { apiVersion, kind: 'ResourceClaim', metadata, spec: { devices } };
}
