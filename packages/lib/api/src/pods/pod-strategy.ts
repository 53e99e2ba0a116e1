import type { Pod, PodCondition, PodSpec, ResourceRequirements } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { parseQuantity } from '../values/quantity.js';
import { dropDisabledFields, hasDisabledFields } from './drop-disabled.js';
import { mergeLabelKeys } from './merge-label-keys.js';
import { adoptAppArmorAnnotations } from './profile-annotations.js';
import { statusLists } from './visit-containers.js';

/**
 * Returns the pod's QoS class. Guaranteed: every container has equal CPU and memory requests and
 * limits. BestEffort: no container has any. Burstable: all other pods. Pod-level resources, if set,
 * are used instead of the containers'.
 */
export function qosClassOf(spec: Draft<PodSpec>): 'Guaranteed' | 'Burstable' | 'BestEffort' {
  const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
  const asked = spec.resources === undefined ? containers.map(({ resources }) => resources) : [spec.resources];
  const amounts = asked.flatMap((resources) =>
    ['cpu', 'memory'].flatMap((name) => [resources?.requests?.[name], resources?.limits?.[name]]),
  );
  if (!amounts.some(isPositive)) return 'BestEffort';
  return asked.every(isGuaranteed) ? 'Guaranteed' : 'Burstable';
}

function isGuaranteed(resources: Draft<ResourceRequirements> | undefined): boolean {
  return ['cpu', 'memory'].every((name) => {
    const limit = resources?.limits?.[name];
    const request = resources?.requests?.[name] ?? limit;
    return isPositive(limit) && parseQuantity(limit ?? '0').nano === parseQuantity(request ?? '0').nano;
  });
}

function isPositive(amount: string | undefined): boolean {
  return amount !== undefined && parseQuantity(amount).nano > 0n;
}

export function preparePodForCreate(pod: Draft<Pod>): void {
  dropDisabledFields(pod.spec ?? {});
  pod.status = { phase: 'Pending', qosClass: qosClassOf(pod.spec ?? {}) };
  const createdAt = pod.metadata?.creationTimestamp;
  if ((pod.spec?.schedulingGates ?? []).length > 0) {
    pod.status.conditions = [
      {
        type: 'PodScheduled',
        status: 'False',
        ...(createdAt === undefined ? {} : { lastTransitionTime: createdAt }),
        reason: 'SchedulingGated',
        message: 'Scheduling is blocked due to non-empty scheduling gates',
      },
    ];
  }
  mergeLabelKeys(pod);
  adoptAppArmorAnnotations(pod);
}

/** Drops the fields of disabled feature gates, unless the stored pod already has such a field. */
export function preparePodForUpdate({ spec = {} }: Draft<Pod>, old: Pod): void {
  if (!hasDisabledFields(old.spec)) dropDisabledFields(spec);
}

/**
 * Prepares a pod status update. An omitted qosClass or observedGeneration keeps its old value, and
 * the update cannot set deletionTimestamp. Drops the fields of disabled feature gates.
 */
export function preparePodStatus({ metadata, status }: Draft<Pod>, old: Pod): void {
  if (old.metadata.deletionTimestamp === undefined) delete metadata?.deletionTimestamp;
  if (status === undefined) return;
  if (old.status?.qosClass !== undefined) status.qosClass ||= old.status.qosClass;
  if (old.status?.observedGeneration !== undefined) status.observedGeneration ||= old.status.observedGeneration;
  keepObservedGenerations(status.conditions ?? [], old.status?.conditions ?? []);
  if (old.status?.nodeAllocatableResourceClaimStatuses === undefined) delete status.nodeAllocatableResourceClaimStatuses;
  for (const name of statusLists) {
    for (const container of status[name] ?? []) {
      for (const mount of container.volumeMounts ?? []) delete mount.volumeStatus;
    }
  }
}

/** Conditions that share a type are paired in order. */
function keepObservedGenerations(conditions: readonly Draft<PodCondition>[], old: readonly PodCondition[]): void {
  const stacks = new Map<string | undefined, PodCondition[]>();
  for (const condition of [...old].reverse()) {
    const stack = stacks.get(condition.type) ?? [];
    stack.push(condition);
    stacks.set(condition.type, stack);
  }
  for (const condition of conditions) {
    const before = stacks.get(condition.type)?.pop();
    if (before?.observedGeneration !== undefined) condition.observedGeneration ||= before.observedGeneration;
  }
}

/**
 * Returns the deletion grace period: the requested one, or else terminationGracePeriodSeconds. An
 * unscheduled or terminal pod gets 0.
 */
export function podGracePeriodSeconds(pod: Pod, requested: number | bigint | undefined): number | bigint {
  const { phase } = pod.status ?? {};
  if ((pod.spec.nodeName ?? '') === '' || phase === 'Succeeded' || phase === 'Failed') return 0;
  const seconds = requested ?? pod.spec.terminationGracePeriodSeconds ?? 0;
  return seconds < 0 ? 1 : seconds;
}
