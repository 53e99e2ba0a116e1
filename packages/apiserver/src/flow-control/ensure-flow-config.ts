import {
  type Definition,
  equalJson,
  type FlowSchema,
  hasReason,
  type KubernetesObject,
  kinds,
  mandatoryFlowSchemas,
  mandatoryPriorityLevels,
  type PriorityLevelConfiguration,
} from '@flotilla/api';
import { ensureObjects, type Reconciled } from '../bootstrap/ensure.js';
import type { Registry } from '../requests/registry.js';
import { apiServerUser } from '../requests/user-info.js';
import { autoupdateSpec, suggestedFlowSchemas, suggestedPriorityLevels } from './suggested.js';

const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';

const ofCluster = (name: string) => ({ apiVersion, metadata: { name, annotations: { [autoupdateSpec]: 'true' } } });

export const defaultFlowSchemas: readonly FlowSchema[] = [
  ...[...mandatoryFlowSchemas].map(([name, spec]) => ({ ...ofCluster(name), kind: 'FlowSchema', spec })),
  ...suggestedFlowSchemas,
];
export const defaultPriorityLevels: readonly PriorityLevelConfiguration[] = [
  ...[...mandatoryPriorityLevels].map(([name, spec]) => ({ ...ofCluster(name), kind: 'PriorityLevelConfiguration', spec })),
  ...suggestedPriorityLevels,
];

/**
 * Creates the default FlowSchemas and priority levels, and resets their specs unless the
 * `autoupdate-spec` annotation is `false`. Deletes former defaults whose annotation is `true`.
 */
export async function ensureFlowConfig(registry: Registry, signal: AbortSignal): Promise<void> {
  const wanted = (definition: unknown, objects: readonly KubernetesObject[]) =>
    objects.map((object) => ({
      definition: definition as Definition, // the cast widens the kind's type
      object: { ...object, metadata: { ...object.metadata, name: object.metadata.name ?? '' } },
    }));
  await ensureObjects(
    registry,
    [...wanted(kinds.priorityLevelConfigurations, defaultPriorityLevels), ...wanted(kinds.flowSchemas, defaultFlowSchemas)],
    reconcile,
    signal,
  );
  // Delete schemas first, so that none is left referencing a deleted level.
  for (const [definition, shipped] of [
    [kinds.flowSchemas, defaultFlowSchemas],
    [kinds.priorityLevelConfigurations, defaultPriorityLevels],
  ] as const) {
    // The cast widens the kind's type.
    await removeOutdated(registry, definition as unknown as Definition, shipped, signal);
  }
}

async function removeOutdated(
  registry: Registry,
  definition: Definition,
  shipped: readonly KubernetesObject[],
  signal: AbortSignal,
): Promise<void> {
  const names = new Set(shipped.map(({ metadata }) => metadata.name));
  for (const { metadata } of (await registry.cached(definition)).list()) {
    const { name = '', uid = '', resourceVersion = '', annotations } = metadata;
    if (names.has(name) || annotations?.[autoupdateSpec] !== 'true') continue;
    const options = { dryRun: false, preconditions: { uid, resourceVersion } };
    await registry.delete(definition, { user: apiServerUser, signal, name, options }).catch((error: unknown) => {
      // Another API server deleted it first, or a user has just modified it.
      if (!hasReason(error, 'NotFound', 'Conflict')) throw error;
    });
  }
}

function reconcile(existing: KubernetesObject, wanted: object): Reconciled {
  if (existing.metadata.annotations?.[autoupdateSpec] === 'false') return 'keep';
  const { spec } = wanted as { readonly spec: object }; // a default schema or level
  const now = existing as KubernetesObject & { readonly spec: object }; // both kinds have a spec
  // Compare only the fields that the default sets. The others have been filled in by defaulting.
  return equalJson({ ...now.spec, ...spec }, now.spec) ? 'keep' : { update: { ...now, spec } as KubernetesObject };
}
