import {
  apiVersionOf,
  cloneJson,
  type Definition,
  type Draft,
  invalid,
  isRecord,
  type KubernetesObject,
  type Scale,
  setOwnProperty,
  statusErrors,
} from '@flotilla/api';

export const scaleDefinition = { group: 'autoscaling', version: 'v1', kind: 'Scale', model: 'Scale' } as const;

/**
 * Builds an object's Scale.
 * @throws StatusError NotFound if the kind has no scale subresource
 */
export function scaleOf(definition: Definition, object: KubernetesObject): Scale {
  const rules = rulesOf(definition);
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const replicas = numberAt(object, rules.specReplicasPath) ?? 0;
  const selector = rules.selector(object);
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    // Cloning through cloneJson drops the undefined fields.
    metadata: cloneJson({ name, namespace, uid, resourceVersion, creationTimestamp }) as Scale['metadata'],
    spec: replicas === 0 ? {} : { replicas },
    status: { replicas: numberAt(object, rules.statusReplicasPath) ?? 0, ...(selector === '' ? {} : { selector }) },
  };
}

/**
 * Validates the Scale that a client sent.
 * @throws StatusError Invalid
 */
export function checkScale(scale: Draft<Scale>, name: string): void {
  const replicas = scale.spec?.replicas ?? 0;
  if (replicas >= 0) return;
  const error = invalid('spec.replicas', replicas, 'must be greater than or equal to 0');
  throw statusErrors.invalid(scaleDefinition, name, [error]);
}

/**
 * Copies the object with the Scale's replicas. The Scale's resourceVersion and UID become
 * preconditions.
 */
export function withReplicas(definition: Definition, old: KubernetesObject, scale: Draft<Scale>): Draft<KubernetesObject> {
  const draft = cloneJson(old) as Draft<KubernetesObject>; // The cast is safe, because cloning preserves the type.
  const { resourceVersion, uid } = scale.metadata ?? {};
  draft.metadata = {
    ...draft.metadata,
    resourceVersion: resourceVersion ?? old.metadata.resourceVersion,
    uid: uid ?? old.metadata.uid,
  };
  setAt(draft, rulesOf(definition).specReplicasPath, scale.spec?.replicas ?? 0);
  return draft;
}

/**
 * Translates an applied Scale into an apply configuration for the scaled object. Of the metadata it
 * takes only the identity and preconditions, because permission to scale covers nothing else.
 */
export function configOfScale(definition: Definition, scale: Record<string, unknown>): Record<string, unknown> {
  const { spec } = scale;
  const { name, namespace, uid, resourceVersion, managedFields } = isRecord(scale['metadata']) ? scale['metadata'] : {};
  // cloneJson drops undefined fields. `managedFields` is kept so that server-side apply rejects a Scale that sets it.
  const metadata = cloneJson({ name, namespace, uid, resourceVersion, managedFields });
  const config = { apiVersion: apiVersionOf(definition), kind: definition.kind, metadata };
  const replicas = isRecord(spec) ? spec['replicas'] : undefined;
  if (typeof replicas === 'number') setAt(config, rulesOf(definition).specReplicasPath, replicas);
  return config;
}

/**
 * Patches an object's Scale.
 * @throws StatusError BadRequest if a custom resource has no replica count and the patch sets none,
 *   which would otherwise scale it to zero
 */
export function patchScale(
  definition: Definition,
  object: KubernetesObject,
  patch: (current: Scale) => Draft<Scale>,
): Draft<Scale> {
  const { specReplicasPath } = rulesOf(definition);
  const current = scaleOf(definition, object);
  if (definition.schema === undefined || numberAt(object, specReplicasPath) !== undefined) return patch(current);
  // Use -1 to detect a patch that does not set replicas. An absent field cannot show that, because decoding
  // also drops an explicit 0.
  const unset = -1;
  const scale = patch({ ...current, spec: { replicas: unset } });
  if (scale.spec?.replicas !== unset) return scale;
  throw statusErrors.badRequest(`the spec replicas field ${JSON.stringify(specReplicasPath)} cannot be empty`);
}

function rulesOf(definition: Definition) {
  if (definition.scale === undefined) throw statusErrors.notFoundPath();
  return definition.scale;
}

function numberAt(object: object, path: string): number | undefined {
  let value: unknown = object;
  for (const name of members(path)) value = isRecord(value) ? value[name] : undefined;
  return typeof value === 'number' ? value : undefined;
}

function setAt(object: object, path: string, value: number): void {
  const names = members(path);
  const last = names.pop() ?? '';
  let target = object as Record<string, unknown>; // The cast is safe, because every API object is a JSON object.
  for (const name of names) {
    const next = Object.hasOwn(target, name) ? target[name] : undefined;
    const record = isRecord(next) ? next : {};
    setOwnProperty(target, name, record);
    target = record;
  }
  setOwnProperty(target, last, value);
}

/** Splits a path such as `.spec.replicas` into its field names, `['spec', 'replicas']`. */
function members(path: string): string[] {
  return path.split('.').filter((name) => name !== '');
}
