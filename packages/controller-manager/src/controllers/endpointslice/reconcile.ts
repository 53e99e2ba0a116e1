import {
  type EndpointSlice,
  type Endpoints,
  equalJson,
  hasReason,
  type KubernetesObject,
  type Node,
  type Persisted,
  type Pod,
  type Service,
} from '@flotilla/api';
import { namespaceIndex, type ObjectReader, type ResourceClient, splitKey } from '@flotilla/client';
import { done, type ReconcileResult } from '@flotilla/controller-kit';
import { endpointsObject } from './endpoints.js';
import type { ZoneHints } from './hints.js';
import { isManaged, planEndpoints, selects } from './plan.js';
import { isOurs, planSlices, serviceNameLabel } from './slices.js';
import { zoneOf } from './topology.js';
import { type TriggerTimes, triggerAnnotation, withTriggerTime } from './trigger-times.js';
import { zoneShares } from './zone-shares.js';

export interface EndpointDeps {
  readonly services: ObjectReader<Service>;
  readonly pods: ObjectReader<Pod>;
  readonly nodes: ObjectReader<Node>;
  readonly slices: ObjectReader<EndpointSlice>;
  readonly endpoints: ObjectReader<Endpoints>;
  readonly sliceClient: ResourceClient<EndpointSlice>;
  readonly endpointsClient: ResourceClient<Endpoints>;
  readonly writes: { readonly slices: boolean; readonly endpoints: boolean };
  readonly triggerTimes: TriggerTimes;
  readonly hints: ZoneHints;
}

/** Indexes EndpointSlices by the `namespace/name` of their Service. */
export const serviceIndex = 'service';

export function byService({ metadata }: Persisted<EndpointSlice>): readonly string[] {
  const name = metadata.labels?.[serviceNameLabel];
  return name === undefined ? [] : [`${metadata.namespace}/${name}`];
}

/** Syncs a Service's EndpointSlices and Endpoints with its pods. */
export async function reconcile(key: string, deps: EndpointDeps, signal: AbortSignal): Promise<ReconcileResult> {
  const service = deps.services.get(key);
  const slices = deps.slices.byIndex(serviceIndex, key).filter(isOurs);
  if (service === undefined) {
    deps.triggerTimes.forget(key);
    deps.hints.forget(key);
    if (deps.writes.slices) for (const slice of slices) await remove(deps.sliceClient, slice, signal);
    if (deps.writes.endpoints) await removeEndpoints(key, deps, signal);
    return done;
  }
  if (!isManaged(service) || service.metadata.deletionTimestamp !== undefined) return done;
  const pods = deps.pods.byIndex(namespaceIndex, splitKey(key).namespace);
  const groups = planEndpoints(service, pods, (node) => zoneOf(deps.nodes.get(node)));
  const triggerTime = deps.triggerTimes.next(
    key,
    service,
    pods.filter((pod) => selects(service, pod)),
  );
  if (deps.writes.slices) {
    const hinted = deps.hints.apply(service, groups, () => zoneShares(deps.nodes.list()));
    const plan = planSlices(service, hinted, slices, triggerTime);
    for (const slice of plan.create) await createIfAbsent(deps.sliceClient, slice, signal);
    for (const slice of plan.update) await deps.sliceClient.update(slice, { signal });
    for (const slice of plan.delete) await remove(deps.sliceClient, slice, signal);
  }
  if (deps.writes.endpoints) await writeEndpoints(key, endpointsObject(service, groups, triggerTime), deps, signal);
  return done;
}

async function writeEndpoints(key: string, wanted: Endpoints, deps: EndpointDeps, signal: AbortSignal): Promise<void> {
  const existing = deps.endpoints.get(key);
  if (existing === undefined) return createIfAbsent(deps.endpointsClient, wanted, signal);
  const sameSubsets = equalJson(existing.subsets ?? [], wanted.subsets ?? []);
  if (sameSubsets && equalJson(existing.metadata.labels, wanted.metadata.labels)) return;
  const annotations = withTriggerTime(existing.metadata.annotations, wanted.metadata.annotations?.[triggerAnnotation]);
  const metadata = { ...existing.metadata, annotations, labels: wanted.metadata.labels ?? {} };
  await deps.endpointsClient.update({ ...existing, metadata, subsets: wanted.subsets ?? [] }, { signal });
}

/** Ignores AlreadyExists: the existing object's watch event requeues the Service. */
async function createIfAbsent<T extends KubernetesObject>(
  resource: ResourceClient<T>,
  object: T,
  signal: AbortSignal,
): Promise<void> {
  try {
    await resource.create(object, { signal });
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error;
  }
}

async function removeEndpoints(key: string, deps: EndpointDeps, signal: AbortSignal): Promise<void> {
  const existing = deps.endpoints.get(key);
  if (existing?.metadata.labels?.['endpoints.kubernetes.io/managed-by'] !== 'endpoint-controller') return;
  await remove(deps.endpointsClient, existing, signal);
}

async function remove<T extends KubernetesObject>(
  resource: ResourceClient<T>,
  { metadata }: Persisted,
  signal: AbortSignal,
): Promise<void> {
  try {
    const { name, namespace, uid } = metadata;
    await resource.delete(name, { namespace, preconditions: { uid }, signal });
  } catch (error) {
    if (!hasReason(error, 'NotFound', 'Conflict')) throw error;
  }
}
