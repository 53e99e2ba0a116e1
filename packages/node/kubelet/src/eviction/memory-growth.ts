import type { Pod } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { memoryGrowth as limits } from '../limits.ts';
import { podUid } from '../pod-model/pod-state.ts';

/**
 * Learns how much memory each pod usually has, so that one which leaks can be told from one that is merely large. That is the mean
 * over the pod's life in which a reading counts more the later it is, so that the pod's start soon stops to matter.
 */
export class MemoryGrowth {
  readonly #clock: Clock;
  readonly #pods = new Map<string, { readonly sinceMs: number; readonly usualBytes: number }>();
  #recordedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes a reading if one is due: young pods need frequent ones, and an idle node should do little. */
  async record(pods: readonly Pod[], read: () => Promise<ReadonlyMap<string, number>>): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    const stepMs = nowMs - this.#recordedMs;
    const ageOf = (uid: string) => nowMs - (this.#pods.get(uid)?.sinceMs ?? nowMs);
    const uids = new Set(pods.map(podUid));
    for (const uid of this.#pods.keys()) if (!uids.has(uid)) this.#pods.delete(uid);
    if (!uids.values().some((uid) => stepMs >= Math.min(limits.periodMsMax, ageOf(uid) / limits.readingsPerAge))) return;

    const used = await read();
    this.#recordedMs = nowMs;
    for (const pod of pods) {
      const uid = podUid(pod);
      const bytes = used.get(uid);
      // A pod that waits for its image or its init containers has not begun its life.
      if (bytes === undefined || pod.status?.phase !== 'Running') continue;
      const { sinceMs = nowMs, usualBytes = bytes } = this.#pods.get(uid) ?? {};
      const weight = Math.min(1, (2 * stepMs) / Math.min(limits.ageMsMax, nowMs - sinceMs + stepMs));
      this.#pods.set(uid, { sinceMs, usualBytes: nowMs === sinceMs ? bytes : usualBytes + weight * (bytes - usualBytes) });
    }
  }

  /** @returns how far the pod is above its usual memory; 0 if that is within normal variation, or unknown */
  grownBytes(pod: Pod, usedBytes: number): number {
    const startTime = pod.status?.startTime;
    const isNew = startTime === undefined || this.#clock.wallMs() - Date.parse(startTime) < limits.periodMsMax;
    // An old pod without a reading is one that a restarted kubelet has found.
    const usualBytes = this.#pods.get(podUid(pod))?.usualBytes ?? (isNew ? 0 : usedBytes);
    const grown = usedBytes - usualBytes;
    return grown >= Math.max(limits.bytesMin, limits.fractionMin * usedBytes) ? grown : 0;
  }
}
