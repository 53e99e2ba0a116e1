import {
  hasReason,
  matchesRequirements,
  type Persisted,
  type Pod,
  parseApiVersion,
  parseLabelSelector,
  type Scale,
  type V2HorizontalPodAutoscaler,
  type V2HorizontalPodAutoscalerCondition,
  type V2HorizontalPodAutoscalerStatus,
  type V2MetricStatus,
} from '@flotilla/api';
import { type Clock, errorMessage } from '@flotilla/base';
import { type ApiClient, type Informer, namespaceIndex, type ResourceClient, splitKey } from '@flotilla/client';
import { done, type EventRecorder, type ReconcileResult, timestamp, withCondition } from '@flotilla/controller-kit';
import type { ServedResources } from '../../shared/served-resources.js';
import { writeStatus } from '../../shared/write-status.js';
import { limitChange, type ScalingHistory, withEntry } from './limit-change.js';
import type { MetricsReader } from './metrics.js';
import { MetricError, type Proposal, propose } from './propose.js';
import { toleranceOf } from './replicas.js';
import type { AutoscalingSettings } from './settings.js';
import { updateScale } from './update-scale.js';

type Autoscaler = V2HorizontalPodAutoscaler;
type Condition = V2HorizontalPodAutoscalerCondition;

/** An autoscaler's in-memory state, which is not persisted. */
interface Memory {
  readonly namespace: string;
  recommendations: ScalingHistory['recommendations'];
  changes: ScalingHistory['changes'];
  /** The selector of the target's pods. It is kept parsed, because every other autoscaler in the namespace evaluates it. */
  requirements?: ReturnType<typeof parseLabelSelector>;
}

export interface AutoscalerDeps {
  readonly autoscalers: Informer<Autoscaler>;
  readonly pods: Informer<Pod>;
  readonly client: ApiClient;
  readonly served: ServedResources;
  readonly metrics: MetricsReader;
  readonly memories: Map<string, Memory>;
  readonly recorder: EventRecorder;
  readonly settings: AutoscalingSettings;
  readonly clock: Clock;
}

/** Accumulates the conditions during a reconcile. */
class Conditions {
  list: readonly Condition[];
  readonly #now: string;

  constructor(old: readonly Condition[] | undefined, now: string) {
    this.list = old ?? [];
    this.#now = now;
  }

  set(type: 'AbleToScale' | 'ScalingActive' | 'ScalingLimited', status: 'True' | 'False', reason: string, message: string): void {
    this.list = withCondition<Condition>(this.list, { type, status, reason, message }, this.#now);
  }
}

/** Scales an autoscaler's target by its metrics, and reports the reasons in its conditions. */
export async function reconcile(key: string, deps: AutoscalerDeps, signal: AbortSignal): Promise<ReconcileResult> {
  const { autoscalers, memories, clock, settings } = deps;
  const autoscaler = autoscalers.get(key);
  if (autoscaler === undefined) {
    memories.delete(key);
    return done;
  }
  const conditions = new Conditions(autoscaler.status?.conditions, timestamp(clock.wallMs()));
  const found = await rescale(key, autoscaler, conditions, deps, signal);
  const status = { desiredReplicas: 0, ...autoscaler.status, ...found, conditions: conditions.list };
  try {
    await writeStatus(autoscalers.resource, autoscaler, status, signal);
  } catch (error) {
    if (signal.aborted) throw error;
    // Do not retry a failed status write before the next sync period, because the retry would scale again on the same metrics.
    if (!hasReason(error, 'Conflict', 'NotFound')) deps.recorder.warning(autoscaler, 'FailedUpdateStatus', errorMessage(error));
  }
  return { requeueAfterMs: settings.syncPeriodMs };
}

async function rescale(
  key: string,
  autoscaler: Persisted<Autoscaler>,
  conditions: Conditions,
  deps: AutoscalerDeps,
  signal: AbortSignal,
): Promise<Partial<V2HorizontalPodAutoscalerStatus>> {
  const { recorder, clock } = deps;
  const { maxReplicas, minReplicas = 1, scaleTargetRef } = autoscaler.spec;
  const { namespace } = splitKey(key);
  let target: ResourceClient<Persisted>;
  let scale: Scale;
  try {
    target = await targetOf(autoscaler, deps, signal);
    scale = await target.getSubresource<Scale>(scaleTargetRef.name, 'scale', { namespace, signal });
  } catch (error) {
    if (signal.aborted) throw error;
    recorder.warning(autoscaler, 'FailedGetScale', errorMessage(error));
    const text = `the HPA controller was unable to get the target's current scale: ${errorMessage(error)}`;
    conditions.set('AbleToScale', 'False', 'FailedGetScale', text);
    return {};
  }
  conditions.set('AbleToScale', 'True', 'SucceededGetScale', "the HPA controller was able to get the target's current scale");
  const current = scale.spec.replicas ?? 0;
  const memory = memoryOf(key, current, deps);
  let desired = current;
  let reason = '';
  let metrics: Partial<V2HorizontalPodAutoscalerStatus> = { currentMetrics: [] };
  if (current === 0 && minReplicas !== 0) {
    const text = 'scaling is disabled since the replica count of the target is zero';
    conditions.set('ScalingActive', 'False', 'ScalingDisabled', text);
    desired = 0;
  } else if (current > maxReplicas) {
    desired = maxReplicas;
    reason = 'Current number of replicas above Spec.MaxReplicas';
  } else if (current < minReplicas) {
    desired = minReplicas;
    reason = 'Current number of replicas below Spec.MinReplicas';
  } else {
    const asked = await evaluateMetrics(key, autoscaler, scale, conditions, deps, signal);
    metrics = { currentMetrics: asked.statuses };
    if (asked.replicas === undefined) return { ...metrics, currentReplicas: current };
    reason = asked.replicas > current ? `${asked.name} above target` : 'All metrics below target';
    desired = settle(memory, autoscaler, current, asked.replicas, conditions, deps);
  }
  if (desired === current) return { ...metrics, currentReplicas: current, desiredReplicas: current };
  try {
    await updateScale(target, scaleTargetRef.name, scale, desired, { namespace, signal });
  } catch (error) {
    if (signal.aborted) throw error;
    recorder.warning(autoscaler, 'FailedRescale', `New size: ${desired}; reason: ${reason}; error: ${errorMessage(error)}`);
    const text = `the HPA controller was unable to update the target scale: ${errorMessage(error)}`;
    conditions.set('AbleToScale', 'False', 'FailedUpdateScale', text);
    return { ...metrics, currentReplicas: current };
  }
  const text = `the HPA controller was able to update the target scale to ${desired}`;
  conditions.set('AbleToScale', 'True', 'SucceededRescale', text);
  recorder.normal(autoscaler, 'SuccessfulRescale', `New size: ${desired}; reason: ${reason}`);
  // As in Kubernetes, add the change to the history for scaling policies only while `spec.behavior` is set.
  if (autoscaler.spec.behavior !== undefined)
    memory.changes = withEntry(memory.changes, { atMs: clock.monotonicMs(), pods: desired - current });
  return { ...metrics, currentReplicas: current, desiredReplicas: desired, lastScaleTime: timestamp(clock.wallMs()) };
}

async function targetOf(
  { spec, status }: Autoscaler,
  { client, served }: AutoscalerDeps,
  signal: AbortSignal,
): Promise<ResourceClient<Persisted>> {
  const { apiVersion = 'v1', kind } = spec.scaleTargetRef;
  const { group } = parseApiVersion(apiVersion);
  // Refresh discovery if the kind is unknown, in case it was added recently. After a failure,
  // rely on the periodic refresh, so that a misspelled kind does not repeat discovery in every sync.
  const hasFailed = status?.conditions?.some(({ reason }) => reason === 'FailedGetScale') === true;
  if (!hasFailed && served.ofKind(group, kind) === undefined) await served.refresh(signal);
  const type = served.ofKind(group, kind);
  if (type === undefined) throw new Error(`no matches for kind "${kind}" in group "${group}"`);
  return client.resource<Persisted>(type);
}

/** The combined proposal of all metrics. Without `replicas`, the data is insufficient to scale. */
interface CombinedProposal {
  readonly statuses: readonly V2MetricStatus[];
  readonly replicas?: number;
  readonly name?: string;
}

/** Evaluates all metrics. The highest proposal wins. */
async function evaluateMetrics(
  key: string,
  autoscaler: Persisted<Autoscaler>,
  scale: Scale,
  conditions: Conditions,
  deps: AutoscalerDeps,
  signal: AbortSignal,
): Promise<CombinedProposal> {
  const { recorder, clock } = deps;
  const { namespace } = splitKey(key);
  const selector = scale.status?.selector ?? '';
  if (selector === '') {
    recorder.warning(autoscaler, 'SelectorRequired', 'selector is required');
    recorder.warning(autoscaler, 'FailedComputeMetricsReplicas', 'selector is required');
    conditions.set('ScalingActive', 'False', 'InvalidSelector', "the HPA target's scale is missing a selector");
    return { statuses: [] };
  }
  let requirements: ReturnType<typeof parseLabelSelector>;
  try {
    requirements = parseLabelSelector(selector);
  } catch (error) {
    const text = `the HPA target's scale has an invalid selector: ${errorMessage(error)}`;
    recorder.warning(autoscaler, 'InvalidSelector', text);
    recorder.warning(autoscaler, 'FailedComputeMetricsReplicas', text);
    conditions.set('ScalingActive', 'False', 'InvalidSelector', text);
    return { statuses: [] };
  }
  const pods = deps.pods
    .byIndex(namespaceIndex, namespace)
    .filter(({ metadata }) => matchesRequirements(requirements, metadata.labels ?? {}));
  const specReplicas = scale.spec.replicas ?? 0;
  memoryOf(key, specReplicas, deps).requirements = requirements;
  const rivals = overlappingAutoscalers(key, pods, deps);
  if (rivals.length > 0) {
    const text = `pods by selector ${selector} are controlled by multiple HPAs: [${[key, ...rivals].sort().join(' ')}]`;
    recorder.warning(autoscaler, 'AmbiguousSelector', text);
    recorder.warning(autoscaler, 'FailedComputeMetricsReplicas', text);
    conditions.set('ScalingActive', 'False', 'AmbiguousSelector', text);
    return { statuses: [] };
  }
  const scaled = {
    namespace,
    selector,
    pods,
    specReplicas,
    statusReplicas: scale.status?.replicas ?? 0,
    nowMs: clock.wallMs(),
    metrics: deps.metrics,
    served: deps.served,
    settings: deps.settings,
    tolerance: toleranceOf(autoscaler.spec.behavior, deps.settings.tolerance),
  };
  const proposals: Proposal[] = [];
  const errors: MetricError[] = [];
  const statuses: V2MetricStatus[] = [];
  const specs = autoscaler.spec.metrics ?? [];
  for (const spec of specs) {
    try {
      const proposal = await propose(spec, scaled, signal);
      proposals.push(proposal);
      statuses.push(proposal.status);
    } catch (error) {
      if (signal.aborted || !(error instanceof MetricError)) throw error;
      recorder.warning(autoscaler, error.reason, error.message);
      errors.push(error);
      statuses.push({ type: '' }); // Kubernetes' placeholder for a failed metric
    }
  }
  const [first] = errors;
  const highest = proposals.reduce<Proposal | undefined>(
    (a, b) => (a === undefined || b.replicas > a.replicas ? b : a),
    undefined,
  );
  // Do not scale down while a metric fails: it might require more replicas than the others.
  if (highest === undefined || (first !== undefined && highest.replicas < specReplicas)) {
    if (first === undefined) return { statuses };
    conditions.set('ScalingActive', 'False', first.reason, `the HPA was unable to compute the replica count: ${first.message}`);
    const text = `invalid metrics (${errors.length} invalid out of ${specs.length}), first error is: ${first.summary}`;
    recorder.warning(autoscaler, 'FailedComputeMetricsReplicas', text);
    return { statuses };
  }
  const text = `the HPA was able to successfully calculate a replica count from ${highest.name}`;
  conditions.set('ScalingActive', 'True', 'ValidMetricFound', text);
  return { replicas: highest.replicas, name: highest.name, statuses };
}

/** Other autoscalers that scale some of the same pods. */
function overlappingAutoscalers(key: string, pods: readonly Pod[], { memories }: AutoscalerDeps): readonly string[] {
  const own = splitKey(key).namespace;
  const overlapping: string[] = [];
  for (const [other, { namespace, requirements }] of memories) {
    if (namespace !== own || other === key || requirements === undefined) continue;
    if (pods.some(({ metadata }) => matchesRequirements(requirements, metadata.labels ?? {}))) overlapping.push(other);
  }
  return overlapping;
}

function settle(
  memory: Memory,
  { spec }: Autoscaler,
  current: number,
  proposed: number,
  conditions: Conditions,
  deps: AutoscalerDeps,
): number {
  const nowMs = deps.clock.monotonicMs();
  const windowMs = deps.settings.downscaleStabilizationMs;
  const change = limitChange(spec, current, proposed, memory, windowMs, nowMs);
  memory.recommendations = withEntry(memory.recommendations, { atMs: nowMs, pods: proposed }, windowMs);
  conditions.set('AbleToScale', 'True', change.ableToScale.reason, change.ableToScale.message);
  conditions.set('ScalingLimited', change.limited.status, change.limited.reason, change.limited.message);
  return change.replicas;
}

/**
 * Returns the autoscaler's state. New state starts with the current replicas as a recommendation,
 * so that a controller restart does not cause an immediate scale-down.
 */
function memoryOf(key: string, current: number, { memories, clock }: AutoscalerDeps): Memory {
  const memory: Memory = memories.get(key) ?? {
    namespace: splitKey(key).namespace,
    recommendations: [{ atMs: clock.monotonicMs(), pods: current }],
    changes: [],
  };
  memories.set(key, memory);
  return memory;
}
