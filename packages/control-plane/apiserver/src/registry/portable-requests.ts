// Rejects what Kubernetes rejects, and what decoding, defaulting or patching would otherwise repair.
import {
  type Definition,
  type Draft,
  invalid,
  isRecord,
  type KubernetesObject,
  notSupported,
  type StatusError,
  statusErrors,
} from '@flotilla/api';
import { keepsLegacy, legacyWarning, nonportableInput } from '../legacy-behaviors.js';
import type { CreateRequest, PatchRequest, RequestContext } from '../requests/registry.js';
import type { RegistryContext } from './registry-context.js';

/**
 * @param draft the decoded body, without defaults
 * @throws StatusError
 */
export async function checkPortableCreate(
  context: RegistryContext,
  definition: Definition,
  request: CreateRequest,
  draft: Draft<KubernetesObject>,
): Promise<void> {
  const { storagePath, schema } = definition;
  if (schema !== undefined) {
    if (isRecord(request.body) && !request.body['kind'])
      await rejectUnlessLegacy(context, request, statusErrors.badRequest("Object 'Kind' is missing in the request body"));
    return;
  }
  const spec: unknown = Reflect.get(draft, 'spec');
  if (!isRecord(spec)) return;
  const { volumeMode, clusterIP, clusterIPs } = spec;
  const errors = [];
  if (storagePath.startsWith('persistentvolume') && volumeMode === '')
    errors.push(notSupported('spec.volumeMode', '', ['Block', 'Filesystem']));
  if (definition.kind === 'Service' && !clusterIP && Array.isArray(clusterIPs) && clusterIPs.length > 0)
    errors.push(invalid('spec.clusterIPs', clusterIPs, 'must be empty when `clusterIP` is not specified'));
  if (errors.length > 0)
    await rejectUnlessLegacy(context, request, statusErrors.invalid(definition, draft.metadata?.name ?? '', errors));
}

/** @throws StatusError for the directive `$patch: merge` in a strategic merge patch */
export async function checkPortablePatch(context: RegistryContext, request: PatchRequest): Promise<void> {
  const hasMerge = (part: unknown): boolean =>
    Array.isArray(part)
      ? part.some(hasMerge)
      : isRecord(part) && (part['$patch'] === 'merge' || Object.values(part).some(hasMerge));
  if (!hasMerge(request.body)) return;
  const error = statusErrors.badRequest('unknown patch type: merge; merging is the default, so remove "$patch": "merge"');
  await rejectUnlessLegacy(context, request, error);
}

async function rejectUnlessLegacy({ readers }: RegistryContext, { notes }: RequestContext, error: StatusError): Promise<void> {
  if (!(await keepsLegacy({ cached: (kind) => readers.of(kind) }, nonportableInput))) throw error;
  notes?.warn(error.message);
  notes?.warn(legacyWarning(nonportableInput));
}
