import { type Definition, qualifiedNameProblems, statusErrors } from '@flotilla/api';
import { type Clock, errorMessage, type Logger } from '@flotilla/base';
import { lenientWebhooks } from '../../legacy-behaviors.js';
import { webhookTimeoutByDefaultMs } from '../../limits.js';
import { HttpStatusError } from '../../webhooks/http-status-error.js';
import type { WebhookClient } from '../../webhooks/webhook-client.js';
import type { WebhookCredentials } from '../../webhooks/webhook-credentials.js';
import type { AdmissionReads, AdmissionRequest } from '../admission.js';
import type { AdmissionMetrics, WebhookCall } from '../admission-metrics.js';
import { allowsLegacy } from '../allows-legacy.js';
import { type Access, AccessMemo } from '../matching/access-memo.js';
import { admissionActivation, matchConditionVariables } from '../matching/admission-variables.js';
import { conditionsHold } from '../matching/match-conditions.js';
import { versionedObjects } from '../matching/review-request.js';
import { matchRules } from '../matching/rules.js';
import { namespaceMatches, objectMatches } from '../matching/selectors.js';
import { celTolerance } from '../matching/tolerance.js';
import type { Hook } from './hook-source.js';
import { malformedField } from './malformed-field.js';
import { type AdmissionResponse, createReview, readAdmissionResponse, rejection, UnsupportedPatchError } from './review.js';

export interface WebhookTools {
  readonly client: WebhookClient;
  readonly credentials?: WebhookCredentials | undefined;
  readonly access: Access;
  readonly clock: Clock;
  readonly log: Logger;
  /** If absent, no metrics are recorded. */
  readonly metrics?: AdmissionMetrics | undefined;
}

/**
 * A failed webhook call or an invalid response. The failure policy decides whether the request is
 * rejected.
 */
class CallError extends Error {}

/**
 * Matches a request against a webhook's selectors, rules and match conditions.
 * @returns the version of the resource to send, or undefined if the webhook does not match
 * @throws StatusError if the namespace is missing or a match condition fails to evaluate
 */
export async function matchHook(
  { webhook, conditions }: Hook,
  request: AdmissionRequest,
  reads: AdmissionReads,
  { access }: WebhookTools,
): Promise<Definition | undefined> {
  if (!objectMatches(webhook.objectSelector, request)) return undefined;
  const shown = matchRules(webhook.rules ?? [], request, reads.catalogue.definitions, webhook.matchPolicy);
  // Rules come first, so that an unmatched request cannot fail because its namespace is missing.
  if (shown === undefined || !(await namespaceMatches(webhook.namespaceSelector, request, reads))) return undefined;
  if (conditions.length === 0) return shown;
  const memo = new AccessMemo(access, request.user, await celTolerance(request, reads));
  const activation = matchConditionVariables(
    admissionActivation(request, shown, await versionedObjects(request, shown), memo),
    request,
    shown,
  );
  const held = await conditionsHold(conditions, webhook.failurePolicy, activation, memo);
  if ('error' in held) {
    const { group, plural: resource } = request.definition;
    throw statusErrors.forbidden({ group, resource }, request.name, held.error);
  }
  return held.matches ? shown : undefined;
}

/**
 * Calls the webhook.
 * @returns undefined if the call failed and `failurePolicy` is Ignore
 * @throws StatusError if the webhook denies the request, or the call failed and `failurePolicy` is
 *   Fail
 */
export async function callWebhook(
  hook: Hook,
  request: AdmissionRequest,
  shown: Definition,
  reads: AdmissionReads,
  tools: WebhookTools,
  mutating: boolean,
): Promise<AdmissionResponse | undefined> {
  const { webhook } = hook;
  const { clock, metrics } = tools;
  const phase = mutating ? 'admit' : 'validate';
  const startMs = clock.monotonicMs();
  const count = (code: number, refusal: WebhookCall['refusal']) => {
    const seconds = (clock.monotonicMs() - startMs) / 1_000;
    metrics?.webhook({ name: webhook.name, phase, operation: request.operation, seconds, code, refusal });
  };

  try {
    const verdict = await call(hook, request, shown, reads, tools, mutating);
    for (const warning of verdict.warnings) request.notes?.warn(warning);
    for (const [key, value] of Object.entries(verdict.auditAnnotations)) {
      const name = `${webhook.name}/${key}`;
      if (qualifiedNameProblems(name).length === 0) request.notes?.annotate(name, value);
      else tools.log.warn({ webhook: webhook.name, key }, 'dropping an audit annotation whose key is not a qualified name');
    }

    if (verdict.allowed) {
      count(200, undefined);
      return verdict;
    }
    const refused = rejection(webhook.name, verdict.status);
    count(refused.code, 'no_error');
    throw refused;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    const ignored = webhook.failurePolicy === 'Ignore';
    count(error.cause instanceof HttpStatusError ? error.cause.code : 503, ignored ? undefined : 'calling_webhook_error');
    if (ignored) metrics?.failedOpen(webhook.name, phase);
    const message = `failed calling webhook ${JSON.stringify(webhook.name)}: ${error.message}`;
    if (!ignored) throw statusErrors.internalError(message);
    tools.log.warn({ webhook: webhook.name, configuration: hook.configuration, reason: error.message }, 'webhook failed open');
    return undefined;
  }
}

async function call(
  { webhook }: Hook,
  request: AdmissionRequest,
  shown: Definition,
  reads: AdmissionReads,
  { client, credentials, clock, log }: WebhookTools,
  mutating: boolean,
): Promise<AdmissionResponse> {
  const { name, sideEffects, admissionReviewVersions, clientConfig, timeoutSeconds } = webhook;
  if (request.dryRun && sideEffects !== 'None' && sideEffects !== 'NoneOnDryRun') {
    throw statusErrors.badRequest(`admission webhook ${JSON.stringify(name)} does not support dry run`);
  }

  const review = await createReview(request, shown, admissionReviewVersions);
  if (review === undefined) {
    const why = 'webhook does not accept known AdmissionReview versions (v1, v1beta1)';
    throw new CallError(`could not create admission objects: ${why}`);
  }

  const timeoutMs = timeoutSeconds === undefined ? webhookTimeoutByDefaultMs : timeoutSeconds * 1_000;
  let answer: unknown;
  try {
    const credentialFor = (url: URL) => credentials?.find(url, { clock, log });
    answer = await client.call(
      { ...clientConfig, credentialFor, deadlineMs: request.notes?.deadlineMs },
      review,
      timeoutMs,
      reads,
      request.signal,
    );
  } catch (error) {
    if (request.signal.aborted) throw request.signal.reason;
    throw new CallError(`failed to call webhook: ${errorMessage(error)}`, { cause: error });
  }

  try {
    const response = readAdmissionResponse(review, answer, mutating);
    // A malformed denial still denies: as a failed call, `failurePolicy: Ignore` would admit the request.
    const field = response.allowed ? malformedField(answer) : undefined;
    if (field !== undefined && !(await allowsLegacy(request, reads, lenientWebhooks)))
      throw new TypeError(`response.${field} is malformed`);
    return response;
  } catch (error) {
    if (error instanceof UnsupportedPatchError) throw new CallError(error.message);
    throw new CallError(`received invalid webhook response: ${errorMessage(error)}`);
  }
}
