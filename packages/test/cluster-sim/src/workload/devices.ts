import { type PodSpec, resourceTypes } from '@flotilla/api';
import { pick, type Random } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';

const apiVersion = 'resource.k8s.io/v1';
const resource = 'sim.example/gpu';
/** Enough for every pod of a history, so that the workloads can converge. The pods still compete for the first free device. */
const deviceCount = 24;

/** Creates a pool of devices that all nodes can use, and the three ways to request one. */
export async function createDevices(client: ApiClient): Promise<void> {
  const metadata = { name: 'gpu' };
  const pool = { name: 'rack', generation: 1, resourceSliceCount: 1 };
  const devices = Array.from({ length: deviceCount }, (_, index) => ({ name: `gpu-${index}` }));
  const spec = { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }] } };
  const selectors = [{ cel: { expression: 'device.driver == "sim.example"' } }];
  await Promise.all([
    client
      .resource(resourceTypes.deviceClasses)
      .create({ apiVersion, kind: 'DeviceClass', metadata, spec: { selectors, extendedResourceName: resource } }),
    client
      .resource(resourceTypes.resourceSlices)
      .create({ apiVersion, kind: 'ResourceSlice', metadata, spec: { driver: 'sim.example', allNodes: true, pool, devices } }),
    client
      .resource(resourceTypes.resourceClaimTemplates)
      .create({ apiVersion, kind: 'ResourceClaimTemplate', metadata, spec: { spec } }),
    client.resource(resourceTypes.resourceClaims).create({ apiVersion, kind: 'ResourceClaim', metadata, spec }),
  ]);
}

/** Gives the pods of a workload a claim each, a shared claim, or an extended resource. */
export function withDevices(spec: object, random: Random): object {
  const way = pick(random, ['resourceClaimTemplateName', 'resourceClaimTemplateName', 'resourceClaimName', 'limits']);
  const change = (pod: PodSpec): PodSpec =>
    way === 'limits'
      ? {
          ...pod,
          containers: pod.containers.map((one, index) =>
            index > 0 ? one : { ...one, resources: { limits: { [resource]: '1' } } },
          ),
        }
      : { ...pod, resourceClaims: [{ name: 'gpu', [way]: 'gpu' }] };
  // The casts are safe, because a workload is either a pod or has a pod template.
  const { template } = spec as { readonly template?: { readonly spec: PodSpec } };
  return template === undefined ? change(spec as PodSpec) : { ...spec, template: { ...template, spec: change(template.spec) } };
}
