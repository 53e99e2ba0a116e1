import {
  type ClusterRoleBinding,
  type ConfigMap,
  type Definition,
  equalJson,
  hasReason,
  type KubernetesObject,
  kinds,
  systemPriorityClasses,
} from '@flotilla/api';
import type { Registry } from '../requests/registry.js';
import { apiServerUser } from '../requests/user-info.js';
import { combineAuthenticationInfo } from './combine-authentication-info.js';
import { defaultPolicy, type Wanted } from './policy/policy.js';
import { autoupdate, type Reconciled, reconcilePolicy } from './policy/reconcile.js';

export type { Reconciled };

const systemNamespaces = ['kube-system', 'kube-public', 'kube-node-lease', 'default'];

/**
 * The number of concurrent writes. A new cluster needs about a hundred objects, and each write
 * waits for a quorum's disks.
 */
const batchSize = 16;

const options = { dryRun: false, fieldValidation: 'Strict', fieldManager: 'kube-apiserver' } as const;

/** Decides how to reconcile a default object that already exists. */
type Reconcile = (existing: KubernetesObject, wanted: object) => Reconciled;

const keep: Reconcile = () => 'keep';

/**
 * Creates the system namespaces, priority classes, and default roles and bindings, and restores
 * missing rules and subjects. Safe to run on several API servers concurrently.
 */
export async function ensureDefaults(registry: Registry, signal: AbortSignal): Promise<void> {
  const namespaces = kinds.namespaces as unknown as Definition; // widens the Namespace definition to the generic type
  const wanted = systemNamespaces.map((name) => ({
    definition: namespaces,
    object: { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
  }));
  await ensureObjects(registry, [...wanted, ...priorityClasses()], keep, signal);
  await ensureObjects(registry, await wantedPolicy(registry), reconcilePolicy, signal);
}

/**
 * The default policy. If an administrator manages the `system:discovery` binding, a missing
 * `system:public-info-viewer` binding takes its subjects, so that anonymous access does not return.
 */
async function wantedPolicy(registry: Registry): Promise<readonly Wanted[]> {
  const definition = kinds.clusterRoleBindings as unknown as Definition; // widens the definition to the generic type
  const bindings = await registry.cached(definition);
  const name = 'system:public-info-viewer';
  // The cast is safe, because the cache holds ClusterRoleBindings.
  const discovery = bindings.get('', 'system:discovery') as unknown as ClusterRoleBinding | undefined;
  const annotations = discovery?.metadata.annotations;
  if (annotations?.[autoupdate] !== 'false' || bindings.get('', name) !== undefined) return defaultPolicy();
  return defaultPolicy().map((item) => {
    if (item.definition !== definition || item.object.metadata.name !== name) return item;
    const object = { ...item.object, metadata: { ...item.object.metadata, annotations }, subjects: discovery?.subjects ?? [] };
    return { definition, object };
  });
}

const criticalFor: Readonly<Record<string, string>> = {
  'system-cluster-critical': 'For pods that are critical to the cluster and can run on any node.',
  'system-node-critical': 'For pods that are critical to their node.',
};

function priorityClasses(): readonly Wanted[] {
  // The cast only widens the PriorityClass definition to the generic type that the registry takes.
  const definition = kinds.priorityClasses as unknown as Definition;
  return [...systemPriorityClasses].map(([name, value]) => ({
    definition,
    object: {
      apiVersion: 'scheduling.k8s.io/v1',
      kind: 'PriorityClass',
      metadata: { name },
      value,
      description: criticalFor[name],
    },
  }));
}

export const authenticationInfoName = { namespace: 'kube-system', name: 'extension-apiserver-authentication' } as const;

/**
 * Creates or updates the ConfigMap extension-apiserver-authentication, from which extension API
 * servers read the trusted CAs.
 * @param own this server's settings, which are merged with those of other servers
 */
export async function ensureAuthenticationInfo(
  registry: Registry,
  own: Readonly<Record<string, string>>,
  nowMs: number,
  signal: AbortSignal,
) {
  const definition = kinds.configMaps as unknown as Definition; // widens the ConfigMap definition to the generic type
  const combined = (existing: ConfigMap['data'] = {}) => combineAuthenticationInfo(existing, own, nowMs);
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: authenticationInfoName, data: combined() };
  const reconcile: Reconcile = (existing) => {
    const update = { ...existing, data: combined((existing as ConfigMap).data) };
    return equalJson(update, existing) ? 'keep' : { update };
  };
  await ensureObjects(registry, [{ definition, object }], reconcile, signal);
}

/**
 * Creates missing objects, and keeps, updates or recreates existing ones as `reconcile` decides.
 */
export async function ensureObjects(
  registry: Registry,
  wanted: readonly Wanted[],
  reconcile: Reconcile,
  signal: AbortSignal,
): Promise<void> {
  const work: (() => Promise<void>)[] = [];
  for (const item of wanted) {
    const { namespace = '', name } = item.object.metadata;
    const existing = (await registry.cached(item.definition)).get(namespace, name);
    if (existing === undefined) {
      work.push(() => create(registry, item, signal));
      continue;
    }
    const todo = reconcile(existing, item.object);
    if (todo === 'recreate') work.push(() => recreate(registry, item, existing, signal));
    else if (todo !== 'keep') work.push(() => update(registry, item, todo.update, signal));
  }
  for (let from = 0; from < work.length; from += batchSize) {
    await Promise.all(work.slice(from, from + batchSize).map((run) => run()));
  }
}

async function create(registry: Registry, { definition, object }: Wanted, signal: AbortSignal): Promise<void> {
  const { namespace } = object.metadata;
  await another(registry.create(definition, { user: apiServerUser, signal, namespace, body: object, options }), 'AlreadyExists');
}

async function update(
  registry: Registry,
  { definition, object }: Wanted,
  body: KubernetesObject,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, name } = object.metadata;
  await another(
    registry.update(definition, { user: apiServerUser, signal, namespace, name, body, options }),
    'Conflict',
    'NotFound',
  );
}

async function recreate(registry: Registry, item: Wanted, existing: KubernetesObject, signal: AbortSignal): Promise<void> {
  const { namespace, name } = item.object.metadata;
  const preconditions = { uid: existing.metadata.uid };
  const request = { user: apiServerUser, signal, namespace, name, options: { dryRun: false, preconditions } };
  await another(registry.delete(item.definition, request), 'Conflict', 'NotFound');
  await create(registry, item, signal);
}

/** Ignores the errors that mean another API server made the same write concurrently. */
async function another(write: Promise<unknown>, ...reasons: Parameters<typeof hasReason>[1][]): Promise<void> {
  try {
    await write;
  } catch (error) {
    if (!hasReason(error, ...reasons)) throw error;
  }
}
