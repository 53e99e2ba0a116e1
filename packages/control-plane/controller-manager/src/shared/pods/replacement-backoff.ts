import {
  equalJson,
  isSubstitute,
  type KubernetesObject,
  type Persisted,
  type Pod,
  type PodTemplateSpec,
  podHasEnded,
  substitutedUid,
} from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { keyOf } from '@flotilla/client';
import { type EventRecorder, ownerKeyOf, podCondition, podIsTerminal } from '@flotilla/controller-kit';
import type { OwnedPods } from './owned-pods.ts';

/** A pod that fails at a greater age is replaced immediately, because such failures cannot form a fast loop. */
const earlyMs = 60_000;
/** A pod can lose a race for a node's resources, and so can its replacement, although nothing is wrong. */
const immediateReplacements = 2;
const firstDelayMs = 1_000;
/** As for a crashing container. */
const delayMaxMs = 5 * 60_000;
/** The backoff is reset if no pod fails early for this long after the last delay. */
const resetAfterMs = 2 * earlyMs;
/** A pod that its node evicts for a shortage returns immediately once. A leak takes a while to cause the next one, at any age. */
const evictions = { firstDelayMs: 40_000, resetAfterMs: 30 * 60_000 } as const;

interface Workload extends KubernetesObject {
  readonly spec?: { readonly template?: PodTemplateSpec };
}

/** Consecutive attempts to run one template, in each of which at least one pod failed early. */
interface Streak {
  readonly template: PodTemplateSpec | undefined;
  readonly attempts: number;
  /** The attempts that ended in an eviction. They are counted apart, and each starts `attempts` again. */
  readonly evicted: number;
  /** The end of the delay, on the monotonic clock. */
  readonly untilMs: number;
  /** The names of the pods that failed in the last attempt. */
  readonly failed: Set<string>;
  /** The UIDs of the pods that have appeared since the delay ended. They are the next attempt. */
  readonly retries: Set<string>;
}

export interface DelayedPods {
  /** The names of the failed pods that must not be replaced yet. */
  readonly names: ReadonlySet<string>;
  readonly waitMs: number;
}

/**
 * Exponential backoff for replacing pods that fail right after their creation, or are evicted repeatedly. It counts attempts, not
 * pods, so that many pods that fail together are one failure. Construct it before declaring the controller, so that it sees a
 * failure first.
 */
export class ReplacementBackoff<O extends Workload> {
  readonly #pods: OwnedPods<O>;
  readonly #clock: Clock;
  readonly #recorder: EventRecorder;
  readonly #streaks = new Map<string, Streak>();

  constructor(pods: OwnedPods<O>, clock: Clock, recorder: EventRecorder) {
    const { owners, informer } = pods;
    this.#pods = pods;
    this.#clock = clock;
    this.#recorder = recorder;
    owners.addHandler({ deleted: (owner) => void this.#streaks.delete(keyOf(owner)) });
    informer.addHandler({
      added: (pod) => {
        this.#observeCreation(pod);
        // An old pod is new only to this process, and may have been evicted long ago.
        if (this.#isYoung(pod)) this.#observeFailure(pod);
      },
      updated: (before, pod) => {
        if (failureOf(before) === undefined) this.#observeFailure(pod);
      },
    });
  }

  /** @returns undefined if all of the owner's pods may be replaced now */
  delayed(owner: Persisted<O>): DelayedPods | undefined {
    const streak = this.#streakOf(owner);
    if (streak === undefined) return undefined;
    const waitMs = streak.untilMs - this.#clock.monotonicMs();
    return waitMs > 0 ? { names: streak.failed, waitMs } : undefined;
  }

  #observeCreation(pod: Persisted<Pod>): void {
    const owner = this.#ownerOf(pod);
    const streak = owner && this.#streakOf(owner);
    if (streak !== undefined && this.#clock.monotonicMs() >= streak.untilMs) streak.retries.add(pod.metadata.uid);
  }

  #observeFailure(pod: Persisted<Pod>): void {
    const failure = failureOf(pod);
    if (failure === undefined) return;
    const isEvicted = isEvictedForShortage(pod);
    if (!isEvicted && !this.#isYoung(pod)) return;
    const owner = this.#ownerOf(pod);
    if (owner === undefined) return;
    // A substitute that finds no room must not delay the replacement of a replica.
    const originalUid = substitutedUid(pod);
    if (originalUid !== undefined && this.#pods.ofOwner(owner).some(({ metadata }) => metadata.uid === originalUid)) return;

    const last = this.#streakOf(owner);
    if (last !== undefined && !last.retries.has(pod.metadata.uid)) {
      last.failed.add(pod.metadata.name);
      return;
    }
    const attempts = isEvicted ? 0 : (last?.attempts ?? 0) + 1;
    const evicted = (last?.evicted ?? 0) + Number(isEvicted);
    const delayMs = isEvicted ? delayAfterEvictions(evicted) : delayAfter(attempts);
    this.#streaks.set(keyOf(owner), {
      template: owner.spec?.template,
      attempts,
      evicted,
      untilMs: this.#clock.monotonicMs() + delayMs,
      failed: new Set([pod.metadata.name]),
      retries: new Set(),
    });
    if (delayMs > 0)
      this.#recorder.warning(
        owner,
        'ReplacementBackOff',
        `Back-off replacing pods that ${isEvicted ? 'are evicted repeatedly' : 'fail right after their creation'}: ${failure}`,
      );
  }

  #isYoung({ metadata }: Persisted<Pod>): boolean {
    return this.#clock.wallMs() - Date.parse(metadata.creationTimestamp) <= earlyMs;
  }

  #streakOf(owner: Persisted<O>): Streak | undefined {
    const streak = this.#streaks.get(keyOf(owner));
    if (streak === undefined) return undefined;
    const isRecent = this.#clock.monotonicMs() < streak.untilMs + (streak.evicted > 0 ? evictions.resetAfterMs : resetAfterMs);
    if (isRecent && equalJson(streak.template, owner.spec?.template)) return streak;
    this.#streaks.delete(keyOf(owner));
    return undefined;
  }

  #ownerOf(pod: Persisted<Pod>): Persisted<O> | undefined {
    const key = ownerKeyOf(pod, this.#pods.owners);
    return key === undefined ? undefined : this.#pods.owners.get(key);
  }
}

function delayAfter(attempts: number): number {
  if (attempts <= immediateReplacements) return 0;
  return Math.min(delayMaxMs, firstDelayMs * 2 ** (attempts - immediateReplacements - 1));
}

function delayAfterEvictions(count: number): number {
  return count < 2 ? 0 : Math.min(delayMaxMs, evictions.firstDelayMs * 2 ** (count - 2));
}

/** A pod that its node rejects, or evicts for its own limit, has the same reason, but is no disruption target. */
function isEvictedForShortage(pod: Pod): boolean {
  return pod.status?.reason === 'Evicted' && podCondition(pod, 'DisruptionTarget')?.status === 'True' && !isSubstitute(pod);
}

/** Why a pod is lost. Undefined if it is not, or if a client deleted it, which also makes it terminal. */
function failureOf(pod: Pod): string | undefined {
  const disruption = podCondition(pod, 'DisruptionTarget');
  if (disruption?.status === 'True' && disruption.reason === 'DeletionByTaintManager')
    return `node ${pod.spec.nodeName} has a NoExecute taint`;
  if (!podIsTerminal(pod) || podHasEnded(pod) || pod.metadata.deletionTimestamp !== undefined) return undefined;
  const { phase, reason = phase, message } = pod.status ?? {};
  return message === undefined ? reason : `${reason}: ${message.trim()}`;
}
