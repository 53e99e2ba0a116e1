import { type FieldError, forbidden, invalid } from '../../errors/field-error.js';
import { unifiedDiff } from '../../errors/unified-diff.js';
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from '../../generated/types.js';
import { cloneJson } from '../../json.js';
import type { Draft } from '../../objects.js';
import { equalSpecs } from '../../validation/equal-specs.js';
import { immutable, immutableMessage } from '../../validation/object-meta.js';
import { compareQuantities } from '../../values/quantity.js';
import { classAnnotation } from '../storage/class-name.js';
import { alignDataSources } from './claim-data-source.js';

/**
 * A PVC's spec is immutable, except that `volumeName` and `storageClassName` may be set once and a
 * bound PVC may change its storage request and `volumeAttributesClassName`.
 */
export function validateClaimUpdate(draft: Draft<PersistentVolumeClaim>, old: PersistentVolumeClaim): FieldError[] {
  const { spec = {}, status } = draft;
  const bound = status?.phase === 'Bound';
  const mayGetClass = setsInitialStorageClass(draft, old);
  const fixed = (from: Draft<PersistentVolumeClaimSpec>) => {
    const copy = cloneJson(from);
    alignDataSources(copy);
    if (bound) {
      delete copy.resources?.requests?.['storage'];
      delete copy.volumeAttributesClassName;
    }
    if ((old.spec.volumeName ?? '') === '') delete copy.volumeName;
    if (mayGetClass) delete copy.storageClassName;
    return copy;
  };
  const before = fixed(cloneJson(old.spec));
  const now = fixed(spec);
  const why = 'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
  return [
    ...validateClassAnnotation(draft, old),
    ...(equalSpecs(now, before) ? [] : [forbidden('spec', `${why}\n${unifiedDiff(before, now)}`)]),
    ...validateShrinking(spec, old),
    ...immutable('volumeMode', spec.volumeMode, old.spec.volumeMode),
    ...validateAttributes(spec.volumeAttributesClassName, old),
  ];
}

/**
 * Whether the update sets `storageClassName` for the first time, to the value of the beta storage class
 * annotation if the PVC has one.
 */
function setsInitialStorageClass({ spec }: Draft<PersistentVolumeClaim>, old: PersistentVolumeClaim): boolean {
  const name = spec?.storageClassName;
  return old.spec.storageClassName === undefined && name !== undefined && name === (annotatedClass(old) ?? name);
}

/** The beta storage class annotation is immutable, but may be removed when `storageClassName` replaces it. */
function validateClassAnnotation(draft: Draft<PersistentVolumeClaim>, old: PersistentVolumeClaim): FieldError[] {
  const now = annotatedClass(draft);
  const before = annotatedClass(old);
  if ((now ?? '') === (before ?? '') || (now === undefined && setsInitialStorageClass(draft, old))) return [];
  return [invalid(`metadata.annotations.${classAnnotation}`, now ?? '', immutableMessage)];
}

function annotatedClass({ metadata }: Draft<PersistentVolumeClaim> | PersistentVolumeClaim): string | undefined {
  return metadata?.annotations?.[classAnnotation];
}

/** A PVC's storage request may shrink, to recover from a failed expansion, but must stay above `status.capacity`. */
function validateShrinking(spec: Draft<PersistentVolumeClaimSpec>, old: PersistentVolumeClaim): FieldError[] {
  const size = spec.resources?.requests?.['storage'] ?? '0';
  const before = old.spec.resources?.requests?.['storage'] ?? '0';
  const has = old.status?.capacity?.['storage'] ?? '0';
  if (compareQuantities(size, before) >= 0 || compareQuantities(size, has) > 0) return [];
  return [forbidden('spec.resources.requests.storage', 'field can not be less than status.capacity')];
}

/** `volumeAttributesClassName` cannot be cleared once a class has been applied to the volume. */
function validateAttributes(now: string | undefined, { spec, status }: PersistentVolumeClaim): FieldError[] {
  const changed = now !== spec.volumeAttributesClassName && status?.currentVolumeAttributesClassName !== undefined;
  if (!changed || (now !== undefined && now !== '')) return [];
  const what = now === undefined ? 'nil' : 'empty string';
  const why = `update to ${what} is forbidden when status.currentVolumeAttributesClassName is not nil`;
  return [forbidden('spec.volumeAttributesClassName', why)];
}
