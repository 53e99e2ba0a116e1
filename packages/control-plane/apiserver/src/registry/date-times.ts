import { type Definition, type Draft, type KubernetesObject, looseDateTimeErrors, statusErrors } from '@flotilla/api';
import { keepsLegacy, legacyWarning, looseDateTimes } from '../legacy-behaviors.js';
import type { RequestContext } from '../requests/registry.js';
import type { RegistryContext } from './registry-context.js';

/**
 * Requires RFC 3339 in a custom resource's `date-time` fields, unless the cluster keeps the
 * `loose-date-times` legacy behavior. A Go client cannot decode a list in which one object uses another
 * format.
 * @throws StatusError Invalid
 */
export async function checkDateTimes(
  { readers }: RegistryContext,
  definition: Definition,
  { notes }: RequestContext,
  draft: Draft<KubernetesObject>,
  old?: KubernetesObject,
): Promise<void> {
  const errors = definition.schema === undefined ? [] : looseDateTimeErrors(definition.schema, draft, old);
  if (errors.length === 0) return;
  const isAllowed = await keepsLegacy({ cached: (kind) => readers.of(kind) }, looseDateTimes);
  if (!isAllowed) throw statusErrors.invalid(definition, draft.metadata?.name ?? '', errors);
  notes?.warn(legacyWarning(looseDateTimes));
}
