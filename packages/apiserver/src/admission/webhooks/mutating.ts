import {
  applyDefaults,
  applyPatch,
  cloneJson,
  type Definition,
  type Draft,
  decodeObject,
  equalJson,
  jsonText,
  type KubernetesObject,
  patchTypes,
  setMember,
  statusErrors,
} from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { convertObject } from '../../catalogue/convert.js';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest, MutationPass } from '../admission.js';
import { isExempt } from '../matching/rules.js';
import { askHook, matchHook, type WebhookTools } from './caller.js';
import { type Hook, HookSource } from './hook-source.js';
import type { Verdict } from './review.js';

/** Reinvocation state that the first pass hands to the second. */
interface History {
  /** Webhooks with `reinvocationPolicy: IfNeeded` that were called since the last mutation. */
  readonly willing: Set<string>;
  /** Webhooks to reinvoke, because the object changed after their call. */
  readonly due: Set<string>;
  lastOutput: unknown;
}

/** Calls the mutating webhooks sequentially. Each receives the previous one's output. */
export function mutatingWebhooks(tools: WebhookTools): AdmissionPlugin {
  const source = new HookSource('mutatingwebhookconfigurations');
  const histories = new WeakMap<AdmissionRequest, History>();
  return {
    name: 'MutatingAdmissionWebhook',
    handles: (request) => !isExempt(request),

    async mutate(request, reads, pass) {
      const hooks = await source.hooks(reads);
      if (hooks.length === 0) return;
      const history = histories.get(request) ?? { willing: new Set(), due: new Set(), lastOutput: undefined };
      histories.set(request, history);
      // Built-in plugins have run again since the first pass and may have changed the object.
      if (pass.number === 1 && !equalJson(history.lastOutput, request.object)) requireAll(history);
      for (const [index, hook] of hooks.entries()) await runHook(hook, index, request, reads, pass, history, tools);
      history.lastOutput = cloneJson(request.object);
    },
  };
}

async function runHook(
  hook: Hook,
  index: number,
  request: AdmissionRequest,
  reads: AdmissionReads,
  pass: MutationPass,
  history: History,
  tools: WebhookTools,
): Promise<void> {
  const { webhook, configuration } = hook;
  const shown = await matchHook(hook, request, reads, tools);
  if (shown === undefined || (pass.number === 1 && !history.due.has(hook.id))) return;
  const place = `round_${pass.number}_index_${index}`;
  const { notes } = request;
  const source = { configuration, webhook: webhook.name };
  let mutated = false;
  try {
    const asking = askHook(hook, request, shown, reads, tools, true);
    const verdict = await (notes?.elsewhere(asking) ?? asking);
    if (verdict === undefined) {
      notes?.annotate(`failed-open.mutation.webhook.admission.k8s.io/${place}`, webhook.name);
    } else if (verdict.patch.length > 0) {
      const applied = jsonText({ ...source, patch: verdict.patch, patchType: 'JSONPatch' });
      mutated = await patchObject(hook, verdict, request, shown);
      notes?.annotate(`patch.webhook.admission.k8s.io/${place}`, applied, 'Request');
    }
  } finally {
    notes?.annotate(`mutation.webhook.admission.k8s.io/${place}`, JSON.stringify({ ...source, mutated }));
  }
  if (mutated) {
    requireAll(history);
    pass.requireAnother();
  }
  if (webhook.reinvocationPolicy === 'IfNeeded') history.willing.add(hook.id);
}

function requireAll(history: History): void {
  for (const id of history.willing) history.due.add(id);
  history.willing.clear();
}

/** @returns whether the patch changed the object */
async function patchObject(
  { webhook }: Hook,
  { patch }: Verdict,
  request: AdmissionRequest,
  shown: Definition,
): Promise<boolean> {
  const { object, definition } = request;
  if (object === undefined) {
    const why = 'attempted to modify the object, which is not supported for this operation';
    throw statusErrors.internalError(`admission webhook ${JSON.stringify(webhook.name)} ${why}`);
  }
  // The draft lacks only fields that the server sets later.
  const before = cloneJson(object) as KubernetesObject;
  try {
    const target = request.kind === undefined ? await convertObject(before, definition, shown) : before;
    const patched = applyPatch(shown, patchTypes.json, target, patch);
    const own = request.kind === undefined ? shown : { ...request.kind, model: request.kind.kind };
    // CONNECT options have no schema. Their handler validates them.
    const decoded = request.operation === 'CONNECT' ? patched : decodeObject(own, patched, { fieldValidation: 'Ignore' }).object;
    // `decoded` has the kind of `shown`.
    const changed = request.kind === undefined ? await convertObject(decoded as KubernetesObject, shown, definition) : decoded;
    if (equalJson(changed, before)) return false;
    replaceMembers(object, changed as Draft<KubernetesObject>); // not shared, so it may be mutated
    if (request.kind === undefined && request.subresource === '') applyDefaults(definition, object);
    return true;
  } catch (error) {
    // A bad patch is not the client's fault, so return 500. The cause tells the webhook's author
    // which operation failed.
    throw statusErrors.internalError(errorMessage(error instanceof Error && error.cause !== undefined ? error.cause : error));
  }
}

/** Replaces the fields in place, because callers hold a reference to the object. */
function replaceMembers(target: Draft<KubernetesObject>, source: object): void {
  for (const key of Object.keys(target)) Reflect.deleteProperty(target, key);
  for (const [key, value] of Object.entries(source)) setMember(target as Record<string, unknown>, key, value); // a JSON object
}
