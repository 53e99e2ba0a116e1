import {
  type DeleteOptions as ApiDeleteOptions,
  cloneJson,
  type Definition,
  type Draft,
  type Eviction,
  isRecord,
  type Pod,
  statusErrors,
  timeText,
} from '@flotilla/api';
import { admissionRequest } from '../../registry/admission-request.js';
import { createdStatus } from '../../registry/answers.js';
import { deleteObject } from '../../registry/delete.js';
import { checkPreconditions } from '../../registry/deletion.js';
import { getObject } from '../../registry/get.js';
import { writeOptionsObject } from '../../registry/options-object.js';
import type { RegistryContext } from '../../registry/registry-context.js';
import { writeLoop } from '../../registry/write-loop.js';
import { decodeBody, fitToTarget } from '../../requests/decode-body.js';
import type { DeleteOptions, Target } from '../../requests/registry.js';
import { checkName, handler } from '../subresource.js';
import { spendDisruption } from './disruption-budget.js';

const evictionDefinition = { group: 'policy', version: 'v1', kind: 'Eviction', model: 'Eviction' };

/** Also accepts policy/v1beta1 Evictions, which have the same fields. */
function definitionOf(body: unknown): typeof evictionDefinition {
  const isOld = isRecord(body) && body['apiVersion'] === 'policy/v1beta1';
  return isOld ? { ...evictionDefinition, version: 'v1beta1' } : evictionDefinition;
}

/** `pods/<name>/eviction`: a delete that respects the pod's PodDisruptionBudget. */
export const eviction = handler({
  async create(context, definition, request) {
    const { options, name = '' } = request;
    const draft = decodeBody(definitionOf(request.body), request.body, request);
    fitToTarget(draft, definition, { namespace: request.namespace });
    const admitted = admissionRequest(definition, request, {
      operation: 'CREATE',
      kind: evictionDefinition,
      object: draft,
      old: undefined,
      dryRun: options.dryRun,
      options: writeOptionsObject('CreateOptions', options),
    });
    await context.admission.mutate(admitted);
    checkName(draft, 'Eviction', name);
    await context.admission.validate(admitted);
    const { deleteOptions } = draft as Draft<Eviction>; // just decoded as one
    const target = { user: request.user, signal: request.signal, notes: request.notes, namespace: request.namespace, name };
    const deletion = deleteOptionsOf(deleteOptions, options.dryRun);
    const { object } = await getObject(context, definition, { ...target, resourceVersion: '' });
    checkPreconditions(definition, object, deletion);
    await spendDisruption(context, object as Pod, target, deletion.dryRun); // only pods have this subresource
    const marked = deletion.dryRun ? deletion : await markEvicted(context, definition, target, deletion);
    await deleteObject(context, definition, { ...target, options: marked, admitted: true });
    return createdStatus();
  },
});

/**
 * Adds the DisruptionTarget condition (KEP-3329), so that controllers know why the pod ends.
 * @returns the delete options, with any resourceVersion precondition moved to the new version
 */
async function markEvicted(
  context: RegistryContext,
  definition: Definition,
  target: Target & { readonly name: string },
  options: DeleteOptions,
): Promise<DeleteOptions> {
  const now = timeText(context.clock.wallMs());
  const { object } = await writeLoop(context, definition, target, false, async (current) => {
    checkPreconditions(definition, current, options);
    return { write: evicted(current as Pod, now) }; // only pods have this subresource
  });
  const { preconditions } = options;
  if (preconditions?.resourceVersion === undefined) return options;
  return { ...options, preconditions: { ...preconditions, resourceVersion: object.metadata.resourceVersion ?? '' } };
}

function evicted(pod: Pod, now: string): Pod {
  const type = 'DisruptionTarget';
  const draft = cloneJson(pod) as Draft<Pod>;
  const conditions = draft.status?.conditions ?? [];
  const before = conditions.find((condition) => condition.type === type);
  const condition = {
    type,
    status: 'True',
    lastTransitionTime: (before?.status === 'True' ? before.lastTransitionTime : undefined) ?? now,
    reason: 'EvictionByEvictionAPI',
    message: 'Eviction API: evicting',
  };
  draft.status = { ...draft.status, conditions: [...conditions.filter((one) => one !== before), condition] };
  return draft as Pod;
}

function deleteOptionsOf(options: Draft<ApiDeleteOptions> | undefined, dryRun: boolean): DeleteOptions {
  const { gracePeriodSeconds, propagationPolicy, preconditions } = options ?? {};
  return {
    dryRun: dryRun || (options?.dryRun ?? []).includes('All'),
    gracePeriodSeconds,
    propagationPolicy: policyOf(propagationPolicy),
    preconditions,
  };
}

function policyOf(policy: string | undefined): DeleteOptions['propagationPolicy'] {
  if (policy === undefined || policy === 'Orphan' || policy === 'Background' || policy === 'Foreground') return policy;
  throw statusErrors.badRequest(`propagationPolicy: Unsupported value: ${JSON.stringify(policy)}`);
}
