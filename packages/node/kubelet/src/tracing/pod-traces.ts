import type { Pod, PodStatus } from '@flotilla/api';
import type { Tracer } from '@flotilla/tracing';

/** Adds the kubelet's spans to each pod's trace. */
export class PodTraces {
  readonly #tracer: Tracer;
  /** Since when each pod has been running but not ready, by UID. */
  readonly #runningSinceMs = new Map<string, number>();

  constructor(tracer: Tracer) {
    this.#tracer = tracer;
  }

  /**
   * Traces one pod sync. Only the first sync, and those with child spans (runtime changes or API
   * writes), are exported.
   * @param updateType `create`, `update` or `sync`
   */
  sync<T>(pod: Pod, updateType: string, work: () => Promise<T>): Promise<T> {
    const parent = this.#tracer.ofObject(pod.metadata.uid);
    if (parent === undefined) return work();
    const attributes = { ...attributesOf(pod), 'k8s.pod.update_type': updateType };
    // A pod that already has a `startTime` was synced before the kubelet restarted, so this is not its first
    // sync.
    const isFirst = updateType === 'create' && pod.status?.startTime === undefined;
    return this.#tracer.trace('syncPod', { parent, attributes, onlyWithSpansWithin: !isFirst }, work);
  }

  /**
   * Records a `waitUntilReady` span from Running to Ready, because probes run outside pod syncs.
   */
  statusChanged(pod: Pod, before: PodStatus | undefined, after: PodStatus): void {
    const { uid = '', deletionTimestamp } = pod.metadata;
    if (after.phase !== 'Running' || deletionTimestamp !== undefined) {
      this.#runningSinceMs.delete(uid);
      return;
    }
    const startMs = this.#runningSinceMs.get(uid) ?? this.#tracer.nowMs();
    if (!isReady(after)) {
      this.#runningSinceMs.set(uid, startMs);
      return;
    }
    this.#runningSinceMs.delete(uid);
    const parent = this.#tracer.ofObject(uid);
    if (parent?.sampled !== true || isReady(before)) return;
    this.#tracer.child(parent, 'waitUntilReady', { startMs, attributes: attributesOf(pod) }).end();
  }

  forget(uid: string): void {
    this.#runningSinceMs.delete(uid);
  }
}

function isReady(status: PodStatus | undefined): boolean {
  return status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true;
}

/** The span attributes that identify a pod, with the names that Kubernetes' kubelet uses. */
function attributesOf({ metadata: { uid, namespace, name } }: Pod) {
  return { 'k8s.pod.uid': uid, 'k8s.pod': `${namespace}/${name}`, 'k8s.pod.name': name, 'k8s.namespace.name': namespace };
}
