import { hasReason, type Node, type Pod } from '@flotilla/api';
import type { Clock, Logger } from '@flotilla/base';
import type { ResourceClient } from '@flotilla/client';
import { done, type ReconcileResult, runController, WorkQueue } from '@flotilla/controller-kit';
import { nodeWaitMs } from '../limits.js';
import { podKey, podUid } from '../pod-model/pod-state.js';
import { mirrorPod, planMirror, type RunningPod, withMirror } from './plan-mirror.js';

export interface StaticPodsDeps {
  readonly pods: ResourceClient<Pod>;
  readonly workers: {
    update(pod: Pod): void;
    /** @returns false when nothing of the pod was there */
    remove(pod: Pod): boolean;
  };
  readonly clock: Clock;
  readonly log: Logger;
  /** This node, once the API has it. */
  node(): Node | undefined;
  /** Takes an object out of the API at once, if it is still the same. */
  deletePod(pod: Pod): Promise<void>;
  /** Resolves once the node can run the pod. */
  ready(pod: Pod): Promise<void>;
}

/**
 * Runs the pods that this machine's own files describe, whatever the API says, and shows them there: each has a mirror, an object that
 * tells how it is and through which its logs can be read. Of one name there is one pod at a time: a changed one waits for its predecessor's end.
 */
export class StaticPods {
  readonly #deps: StaticPodsDeps;
  /** By namespace and name. */
  #wanted = new Map<string, Pod>();
  readonly #running = new Map<string, RunningPod>();
  readonly #mirrors = new Map<string, Pod>();
  readonly #queue: WorkQueue;

  constructor(deps: StaticPodsDeps) {
    this.#deps = deps;
    this.#queue = new WorkQueue({ clock: deps.clock });
  }

  /** These pods are to run, and no others. */
  set(pods: readonly Pod[]): void {
    this.#wanted = new Map(pods.map((pod) => [podKey(pod), pod]));
    for (const [key, { pod, ending }] of this.#running) {
      if (ending || podUid(this.#wanted.get(key) ?? nobody) === podUid(pod)) continue;
      this.#running.set(key, { pod, ending: true });
      if (!this.#deps.workers.remove(pod)) this.finished(podUid(pod)); // it was still to begin
    }
    for (const key of this.#wanted.keys()) this.#start(key);
  }

  /** The API has an object of such a pod: one of ours, or one that an earlier kubelet has left. */
  seen(mirror: Pod): void {
    const key = podKey(mirror);
    this.#mirrors.set(key, mirror);
    this.#queue.add(key);
    const running = this.#running.get(key);
    if (running !== undefined && !running.ending) this.#deps.workers.update(withMirror(running.pod, mirror));
  }

  gone(mirror: Pod): void {
    const key = podKey(mirror);
    if (this.#mirrors.get(key)?.metadata.uid !== mirror.metadata.uid) return;
    this.#mirrors.delete(key);
    this.#queue.add(key);
  }

  /** A pod has ended and left nothing behind. */
  finished(uid: string): void {
    for (const [key, { pod }] of this.#running) {
      if (podUid(pod) !== uid) continue;
      this.#running.delete(key);
      this.#queue.add(key);
      this.#start(key);
    }
  }

  /** Whether it is one of these. */
  has(uid: string): boolean {
    return [...this.#running.values()].some(({ pod }) => podUid(pod) === uid);
  }

  /** The uid under which the API has a pod; undefined while it has none. */
  apiUid(pod: Pod): string | undefined {
    const running = this.#running.get(podKey(pod));
    if (running === undefined || podUid(running.pod) !== podUid(pod)) return pod.metadata.uid;
    const mirror = this.#mirrors.get(podKey(pod));
    return planMirror(running, mirror) === 'keep' ? mirror?.metadata.uid : undefined;
  }

  /** Keeps the mirrors what they are to be; once all that the API has are known. */
  async run(signal: AbortSignal): Promise<void> {
    const { log } = this.#deps;
    const reconcile = (key: string) => this.#reconcile(key);
    await runController({ name: 'mirror-pods', queue: this.#queue, workers: 1, log, reconcile }, signal);
  }

  #start(key: string): void {
    const pod = this.#wanted.get(key);
    if (pod === undefined || this.#running.has(key)) return;
    const { ready, workers, log } = this.#deps;
    log.info({ pod: key, uid: podUid(pod) }, 'starting a static pod');
    const running = { pod, ending: false };
    this.#running.set(key, running);
    this.#queue.add(key);
    const begin = () => {
      if (this.#running.get(key) === running) workers.update(withMirror(pod, this.#mirrors.get(key)));
    };
    ready(pod).then(begin, () => {}); // the kubelet ends
  }

  async #reconcile(key: string): Promise<ReconcileResult> {
    const { pods, node, deletePod } = this.#deps;
    const [running, mirror] = [this.#running.get(key), this.#mirrors.get(key)];
    const next = planMirror(running, mirror);
    if (next === 'delete' && mirror !== undefined) await deletePod(mirror);
    if (next !== 'create' || running === undefined) return done;
    const owner = node();
    if (owner === undefined) return { requeueAfterMs: nodeWaitMs };
    try {
      await pods.create(mirrorPod(running.pod, owner), { namespace: running.pod.metadata.namespace });
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists')) throw error; // the watch will show it
    }
    return done;
  }
}

const nobody: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: {}, spec: { containers: [] } };
