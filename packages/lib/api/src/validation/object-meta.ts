import { type FieldError, forbidden, invalid, required, tooLong } from '../errors/field-error.js';
import { type GoShape, goForm } from '../errors/go-form.js';
import type { ObjectMeta, OwnerReference } from '../generated/types.js';
import { equalIgnoringEmptyLists } from '../json.js';
import type { Draft } from '../objects.js';
import { utf8Length } from '../values/utf8.js';
import { isEmpty, nonNegative, problemsOf } from './check.js';
import { validateManagedFields } from './field-manager.js';
import { dns1123LabelProblems, labelValueProblems, pathSegmentProblems, qualifiedNameProblems } from './names.js';

/** Limit on the total size of an object's annotation keys and values. */
const annotationsBytesMax = 256 * 1024;
const standardFinalizers = ['orphan', 'foregroundDeletion', 'kubernetes'];
/** The finalizers of the two deletion propagation policies that cannot be combined. */
const exclusiveFinalizers = ['orphan', 'foregroundDeletion'] as const;
export const immutableMessage = 'field is immutable';

interface MetaRules {
  readonly namespaced: boolean;
  /** Whether finalizer names may omit the domain prefix, as for all but the oldest kinds. */
  readonly plainFinalizers?: boolean;
  nameProblems(name: string, prefix: boolean): readonly string[];
}

/** Validates metadata on create, after name generation. */
export function validateObjectMeta(meta: Draft<ObjectMeta>, rules: MetaRules): FieldError[] {
  const errors = generateNameErrors(meta, (prefix) => rules.nameProblems(prefix, true));
  const { name = '' } = meta;
  if (name === '') errors.push(required('metadata.name', 'name or generateName is required'));
  else for (const problem of rules.nameProblems(name, false)) errors.push(invalid('metadata.name', name, problem));
  return [...errors, ...validateNamespace(meta.namespace, rules), ...validateMetaMembers(meta), ...validateOrigins(meta, rules)];
}

/** Validates metadata on update. */
export function validateObjectMetaUpdate(
  meta: Draft<ObjectMeta>,
  old: ObjectMeta,
  rules: Pick<MetaRules, 'plainFinalizers'>,
): FieldError[] {
  return [
    ...generateNameErrors(meta, pathSegmentProblems),
    ...validateMetaMembers(meta),
    ...(old.deletionTimestamp === undefined ? [] : validateNoNewFinalizers(meta.finalizers, old.finalizers)),
    ...immutableMembers.flatMap((name) => immutable(`metadata.${name}`, meta[name], old[name])),
    ...validateOrigins(meta, rules),
  ];
}

const immutableMembers = [
  'name',
  'namespace',
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
] as const;

function generateNameErrors(
  { generateName = '' }: Draft<ObjectMeta>,
  problems: (prefix: string) => readonly string[],
): FieldError[] {
  if (generateName === '') return [];
  return problems(generateName).map((problem) => invalid('metadata.generateName', generateName, problem));
}

/** An object that is being deleted may only lose finalizers. */
function validateNoNewFinalizers(now: readonly string[] = [], old: readonly string[] = []): FieldError[] {
  const before = new Set(old);
  const added = now.filter((finalizer) => !before.has(finalizer)).sort();
  if (added.length === 0) return [];
  const list = `[]string{${added.map((finalizer) => JSON.stringify(finalizer)).join(', ')}}`;
  const why = 'no new finalizers can be added if the object is being deleted, found new finalizers';
  return [forbidden('metadata.finalizers', `${why} ${list}`)];
}

function validateNamespace(namespace: string | undefined, { namespaced }: MetaRules): FieldError[] {
  if (!namespaced) return isEmpty(namespace) ? [] : [forbidden('metadata.namespace', 'not allowed on this type')];
  if (namespace === undefined || namespace === '') return [required('metadata.namespace')];
  return dns1123LabelProblems(namespace).map((problem) => invalid('metadata.namespace', namespace, problem));
}

function validateMetaMembers(meta: Draft<ObjectMeta>): FieldError[] {
  return [
    ...nonNegative('metadata.generation', meta.generation),
    ...validateLabels(meta.labels, 'metadata.labels'),
    ...validateAnnotations(meta.annotations, 'metadata.annotations'),
    ...validateOwnerReferences(meta.ownerReferences ?? []),
    ...validateFinalizerNames(meta.finalizers ?? [], 'metadata.finalizers'),
    ...validateManagedFields(meta.managedFields ?? [], 'metadata.managedFields'),
  ];
}

type Strings = Readonly<Record<string, string | undefined>>;

export function validateLabels(labels: Strings | undefined, field: string): FieldError[] {
  return Object.entries(labels ?? {}).flatMap(([key, value = '']) => [
    ...qualifiedNameProblems(key).map((problem) => invalid(field, key, problem)),
    ...labelValueProblems(value).map((problem) => invalid(field, value, problem)),
  ]);
}

export function validateAnnotations(annotations: Strings | undefined, field: string): FieldError[] {
  let bytes = 0;
  const errors = Object.entries(annotations ?? {}).flatMap(([key, value = '']) => {
    bytes += utf8Length(key) + utf8Length(value);
    return qualifiedNameProblems(key.toLowerCase()).map((problem) => invalid(field, key, problem));
  });
  return bytes > annotationsBytesMax ? [...errors, tooLong(field, annotationsBytesMax)] : errors;
}

function validateOwnerReferences(references: readonly Draft<OwnerReference>[]): FieldError[] {
  const field = 'metadata.ownerReferences';
  const errors: FieldError[] = [];
  const controllers: string[] = [];
  for (const reference of references) {
    const { apiVersion = '', kind = '', name = '' } = reference;
    if (!/^([^/]*\/)?[^/]+$/.test(apiVersion)) {
      errors.push(invalid(`${field}.apiVersion`, apiVersion, 'version must not be empty'));
    }
    for (const member of ['kind', 'name', 'uid'] as const) {
      if (isEmpty(reference[member])) errors.push(invalid(`${field}.${member}`, '', 'must not be empty'));
    }
    if ((apiVersion === 'v1' || apiVersion === '/v1') && kind === 'Event') {
      errors.push(invalid(field, reference, '/v1, Kind=Event is disallowed from being an owner'));
    }
    if (reference.controller === true) controllers.push(`${kind}/${name}`);
  }
  if (controllers.length < 2) return errors;
  // Report one error however many owner references are controllers, because its value lists all references.
  const why = `Only one reference can have Controller set to true. Found "true" in references for ${controllers.slice(0, 2).join(' and ')}`;
  return [...errors, invalid(field, references, why)];
}

function validateFinalizerNames(finalizers: readonly string[], field: string): FieldError[] {
  const errors = finalizers.flatMap((finalizer) => problemsOf(field, finalizer, qualifiedNameProblems(finalizer)));
  if (!exclusiveFinalizers.every((name) => finalizers.includes(name))) return errors;
  return [...errors, invalid(field, finalizers, `finalizer ${exclusiveFinalizers.join(' and ')} cannot be both set`)];
}

/** Requires a domain prefix on non-standard finalizers, unless the kind allows plain names. */
function validateOrigins(
  { finalizers = [] }: Draft<ObjectMeta>,
  { plainFinalizers = false }: Pick<MetaRules, 'plainFinalizers'>,
): FieldError[] {
  return plainFinalizers
    ? []
    : finalizers.flatMap((finalizer, index) => validateKnown(finalizer, `metadata.finalizers[${index}]`));
}

function validateKnown(finalizer: string, field: string): FieldError[] {
  if (finalizer.includes('/') || standardFinalizers.includes(finalizer)) return [];
  return [invalid(field, finalizer, 'name is neither a standard finalizer name nor is it fully qualified')];
}

/**
 * Validates a finalizer outside metadata, such as in a Namespace's spec: a qualified name that is
 * standard or has a domain prefix.
 */
export function validateFinalizer(finalizer: string, field: string): FieldError[] {
  return [...problemsOf(field, finalizer, qualifiedNameProblems(finalizer)), ...validateKnown(finalizer, field)];
}

/**
 * Returns an error if an update changes an immutable field.
 * @param shape the Go field names to print the value with, if Kubernetes' message uses them
 */
export function immutable(field: string, now: unknown, before: unknown, shape?: GoShape): FieldError[] {
  if (equalIgnoringEmptyLists(now, before)) return [];
  return [invalid(field, shape === undefined ? now : goForm(now, shape), immutableMessage)];
}
