import { StatusError, statusErrors } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { CostBudget, runtimeCostBudget } from '@flotilla/cel';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest, MutationPass } from '../admission.js';
import { type Access, AccessMemo } from '../matching/access-memo.js';
import { admissionActivation, matchConditionVariables } from '../matching/admission-variables.js';
import { CompilationCache } from '../matching/compilation-cache.js';
import { evaluate, OutOfBudgetError } from '../matching/evaluation.js';
import { conditionsHold } from '../matching/match-conditions.js';
import { versionedObjects } from '../matching/review-request.js';
import { celTolerance } from '../matching/tolerance.js';
import { Reinvocation } from '../mutation/reinvocation.js';
import { replaceObject } from '../mutation/replace-object.js';
import { admissionDenied } from '../plugins/rejection.js';
import { boundPolicies, isConfigurationError, isSubjectToPolicies, matchBindings, mutatingResources } from './bound-policies.js';
import { type Subject, withVariables } from './composition.js';
import { applyMutation, type CompiledMutation, compileMutatingPolicy, type MutatingPolicy, MutationError } from './mutations.js';

/** A policy with one of its bindings and one params object. */
interface Invocation {
  readonly policy: MutatingPolicy;
  readonly binding: string;
  readonly subject: Subject;
}

/** Applies MutatingAdmissionPolicies according to their bindings, by name. Kubernetes leaves the order unspecified. */
export function mutatingPolicies(access: Access): AdmissionPlugin {
  const compiled = new CompilationCache(compileMutatingPolicy);
  const histories = new WeakMap<AdmissionRequest, Reinvocation>();
  return {
    name: 'MutatingAdmissionPolicy',
    handles: (request) => request.operation !== 'DELETE' && isSubjectToPolicies(request),

    async mutate(request, reads, pass) {
      const failures = new Failures();
      const invocations = await matchPolicies(compiled, request, reads, failures);
      if (invocations.length > 0) {
        const memo = new AccessMemo(access, request.user, await celTolerance(request, reads));
        const history = histories.get(request) ?? new Reinvocation();
        histories.set(request, history);
        await history.during(request, pass, () => invokeAll(invocations, history, pass, memo, failures));
      }
      failures.conclude(request);
    },
  };
}

/**
 * Finds the policies that match a request. Resource rules and selectors are matched before any policy mutates
 * the object; `matchConditions` are evaluated later, on the mutated object.
 */
async function matchPolicies(
  compiled: CompilationCache<MutatingPolicy>,
  request: AdmissionRequest,
  reads: AdmissionReads,
  failures: Failures,
): Promise<readonly Invocation[]> {
  const invocations: Invocation[] = [];
  for (const { policy, bindings } of await boundPolicies(mutatingResources, compiled, reads)) {
    try {
      for await (const match of matchBindings(policy.spec, bindings, request, reads)) {
        if ('error' in match) {
          failures.add(policy, match.binding.name, match.error, 'Forbidden');
          continue;
        }
        // Try the conversion here, so that `failurePolicy` applies while a conversion webhook is down.
        await versionedObjects(request, match.subject.shown);
        invocations.push({ policy, binding: match.binding.name, subject: match.subject });
      }
    } catch (error) {
      if (!isConfigurationError(error)) throw error;
      failures.add(policy, undefined, `failed to configure policy: ${error.message}`, 'Forbidden');
    }
  }
  return invocations;
}

async function invokeAll(
  invocations: readonly Invocation[],
  history: Reinvocation,
  pass: MutationPass,
  memo: AccessMemo,
  failures: Failures,
): Promise<void> {
  let applied = false;
  for (const invocation of invocations) {
    const { policy, binding, subject } = invocation;
    const { namespace = '', name = '' } = subject.params?.metadata ?? {};
    const id = [policy.name, binding, namespace, name].join('/');
    if (!history.isDue(id, pass) || !(await conditionsMatch(invocation, memo, failures))) continue;
    for (const mutation of policy.mutations) {
      try {
        await mutate(policy, mutation, subject, memo);
        applied = true;
      } catch (error) {
        if (!(error instanceof MutationError || error instanceof OutOfBudgetError)) throw error;
        failures.add(policy, binding, error.message, 'Invalid');
      }
    }
    history.invoked(id, policy.spec.reinvocationPolicy);
  }
  // As in Kubernetes, any applied mutation reinvokes all eligible policies, including its own.
  if (applied) history.changed(pass);
}

async function conditionsMatch({ policy, binding, subject }: Invocation, memo: AccessMemo, failures: Failures): Promise<boolean> {
  if (policy.conditions.length === 0) return true;
  const { request, shown } = subject;
  const activation = admissionActivation(request, shown, await versionedObjects(request, shown), memo, subject);
  const held = await conditionsHold(
    policy.conditions,
    policy.spec.failurePolicy,
    matchConditionVariables(activation, request, shown),
    memo,
  );
  if ('matches' in held) return held.matches;
  failures.add(policy, binding, held.error, 'Invalid');
  return false;
}

/**
 * Evaluates one mutation on the current object, with a cost budget and variables of its own.
 * @throws MutationError, OutOfBudgetError; StatusError if the result cannot be decoded
 */
async function mutate(policy: MutatingPolicy, mutation: CompiledMutation, subject: Subject, memo: AccessMemo): Promise<void> {
  const { request, shown } = subject;
  const objects = await versionedObjects(request, shown);
  if (objects.object === null) return;
  const budget = new CostBudget(runtimeCostBudget);
  const activation = withVariables(policy, admissionActivation(request, shown, objects, memo, subject), budget, memo.tolerates);
  const outcome = await evaluate(mutation.expression, activation, budget, memo);
  if ('error' in outcome) throw new MutationError(outcome.error);
  const patched = applyMutation(mutation, outcome.value, objects.object, subject);
  if (patched === objects.object) return;
  try {
    // Unknown fields of a custom resource are pruned.
    await replaceObject(request, shown, patched, shown.schema === undefined ? 'Strict' : 'Ignore');
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    if (mutation.field === 'applyConfiguration') throw new MutationError(error.message);
    // Kubernetes rejects an undecodable result of a JSON patch regardless of the failure policy.
    throw statusErrors.internalError(`policy '${policy.name}' produced an invalid object: ${errorMessage(error)}`);
  }
}

/** The errors of one pass that their policies' `failurePolicy` does not ignore. */
class Failures {
  readonly #failures: { readonly message: string; readonly reason: string }[] = [];

  add({ name, spec }: MutatingPolicy, binding: string | undefined, why: string, reason: 'Forbidden' | 'Invalid'): void {
    if (spec.failurePolicy === 'Ignore') return;
    const by = binding === undefined ? JSON.stringify(name) : `'${name}' with binding '${binding}'`;
    this.#failures.push({ message: `policy ${by} denied request: ${why}`, reason });
  }

  /** @throws StatusError with the first failure's message, and all of them as causes */
  conclude(request: AdmissionRequest): void {
    const [first] = this.#failures;
    if (first === undefined) return;
    const causes = this.#failures.map(({ message }) => ({ message }));
    throw new StatusError(403, first.reason, first.message, { ...admissionDenied(request, first.message).details, causes });
  }
}
