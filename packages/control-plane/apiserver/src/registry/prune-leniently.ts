import { type Definition, type Draft, dropForbiddenFields, type KubernetesObject } from '@flotilla/api';
import { keepsLegacy, legacyWarning, lenientValidation } from '../legacy-behaviors.js';
import type { RequestContext, WriteOptions } from '../requests/registry.js';
import type { RegistryContext } from './registry-context.js';

/** Bounds the work for an object with very many errors. */
const reportedMax = 100;

function isLenient({ readers }: RegistryContext): Promise<boolean> {
  return keepsLegacy({ cached: (kind) => readers.of(kind) }, lenientValidation);
}

/** While the cluster keeps `lenient-validation`, treats the fields below `additionalProperties: false` as unknown ones. */
export async function pruneLeniently(
  context: RegistryContext,
  { schema }: Definition,
  { notes, options }: RequestContext & { readonly options: WriteOptions },
  draft: Draft<KubernetesObject>,
): Promise<void> {
  if (schema === undefined || options.fieldValidation === 'Strict' || !(await isLenient(context))) return;
  for (const path of dropForbiddenFields(schema, draft).slice(0, reportedMax)) {
    notes?.warn(legacyWarning(lenientValidation));
    notes?.warn(`unknown field ${JSON.stringify(path)}`);
  }
}
