import type { Node, Pod } from '@flotilla/api';
import type { ContainerRuntime, PodSandbox } from '@flotilla/runtimes';
import { orphanGraceSeconds, podSyncsMax } from '../limits.js';
import { type Refusal, refusalOf, resizeRefusalOf } from '../pod-model/admission.js';
import { graceMs, podKey, podUid, type RuntimePod } from '../pod-model/pod-state.js';
import { stopPod } from './container-stopper.js';
import { readCheckpoint } from './pod-checkpoint.js';
import { PodWorker, type Termination } from './pod-worker.js';
import type { PodWorkerDeps } from './pod-worker-deps.js';
import { preempted, victimsOf } from './preemption.js';
import type { TerminatingPod } from './termination-progress.js';

export interface PodWorkersDeps extends Omit<PodWorkerDeps, 'limit' | 'finished' | 'runtimePod' | 'refusal' | 'resizeRefusal'> {
  /** This node, as the API shows it. */
  node(): Node | undefined;
  /** Why the node does not take the pod whatever room it has: it is short of something, or its rules are against it. */
  ruleRefusal(pod: Pod): Refusal | undefined;
  /** Whether a pod without a worker is about to get one. */
  expects(uid: string): boolean;
  /** Nothing of a pod is left. */
  finished(uid: string): void;
}

/** A worker for each pod that the API has on this node, or that the runtime still has. Keyed by uid: names come back, uids do not. */
export class PodWorkers {
  readonly #deps: PodWorkersDeps;
  readonly #workers = new Map<string, PodWorker>();
  readonly #waiting: (() => void)[] = [];
  /** Who waits for a pod's end. */
  readonly #ends = new Map<string, () => void>();
  #active = 0;
  #halted = false;

  constructor(deps: PodWorkersDeps) {
    this.#deps = deps;
  }

  update(pod: Pod): void {
    const worker = this.#workers.get(podUid(pod));
    if (worker !== undefined) worker.update(pod);
    else if (!this.#halted) this.#workers.set(podUid(pod), new PodWorker(this.#workerDeps(), pod));
  }

  /** @returns whether there is anything of it to be taken down */
  remove(pod: Pod): boolean {
    const worker = this.#workers.get(podUid(pod));
    worker?.remove();
    return worker !== undefined;
  }

  /** Ends a pod for good, though the API wants it. */
  async terminate(pod: Pod, termination: Termination): Promise<void> {
    await this.#workers.get(podUid(pod))?.terminate(termination);
  }

  /** Deletes the containers of all finished pods. */
  async reclaim(): Promise<void> {
    await Promise.all([...this.#workers.values()].map((worker) => worker.reclaim()));
  }

  /** The pods that have room and ports on this node now. */
  active(): readonly Pod[] {
    return [...this.#workers.values()].filter((worker) => worker.occupiesNode).map((worker) => worker.pod);
  }

  wake(uid: string): void {
    this.#workers.get(uid)?.wake();
  }

  /** The pods that the API has on this node, as the watch last showed them. */
  list(): readonly Pod[] {
    return [...this.#workers.values()].filter((worker) => !worker.gone).map((worker) => worker.pod);
  }

  /** Takes down what runs here though the API has never heard of it, or has forgotten it while the kubelet was away. */
  async removeOrphans(): Promise<void> {
    // A pod's directory exists before its sandbox and after it.
    const directories = (await this.#deps.volumes.podUids()).map((uid) => ({ podUid: uid, namespace: '', name: '' }));
    for (const sandbox of [...(await this.#deps.runtime.listPodSandboxes()), ...directories]) {
      if (this.#workers.has(sandbox.podUid) || this.#deps.expects(sandbox.podUid)) continue;
      this.#removeOrphan(sandbox, 'removing an orphaned pod that is not in the API');
    }
  }

  /** Resolves when no other pod of this name runs here any more: one that was changed while no kubelet looked. */
  async removeNamesakes({ metadata }: Pod): Promise<void> {
    const others = (await this.#deps.runtime.listPodSandboxes()).filter(
      ({ podUid: uid, namespace, name }) =>
        uid !== metadata.uid && namespace === metadata.namespace && name === metadata.name && !this.#workers.has(uid),
    );
    const ends = others.map(({ podUid: uid }) => new Promise<void>((resolve) => this.#ends.set(uid, resolve)));
    for (const sandbox of others) this.#removeOrphan(sandbox, 'removing a pod that was replaced by another');
    await Promise.all(ends);
  }

  #removeOrphan(sandbox: Orphan, why: string): void {
    if (this.#halted || this.#workers.has(sandbox.podUid)) return;
    this.#deps.log.info({ pod: `${sandbox.namespace}/${sandbox.name}`, uid: sandbox.podUid }, why);
    const worker = new PodWorker(this.#workerDeps(), orphanPod(sandbox));
    this.#workers.set(sandbox.podUid, worker);
    worker.remove();
  }

  /** Begins to terminate every pod, also those that the API has not listed yet. No container starts from now on. */
  async halt(): Promise<readonly TerminatingPod[]> {
    const { runtime, volumes, log } = this.#deps;
    this.#halted = true;
    const pods = new Map<string, TerminatingPod>();
    const add = (pod: Pod, stop: Promise<void>) => {
      const stopped = stop.catch((error: unknown) => log.error({ err: error, pod: podKey(pod) }, 'failed to terminate the pod'));
      pods.set(podUid(pod), { pod, stopped });
    };
    for (const worker of this.#workers.values()) add(worker.pod, worker.halt());
    for (const { podUid: uid, namespace, name } of await runtime.listPodSandboxes()) {
      if (pods.has(uid)) continue;
      const named: Pod = { apiVersion: 'v1', kind: 'Pod', metadata: { uid, namespace, name }, spec: { containers: [] } };
      const pod = { ...named, spec: await readCheckpoint(volumes.podDir(named)) };
      add(
        pod,
        runtimePodOf(runtime, uid).then((found) => stopPod(this.#deps, pod, found, graceMs(pod))),
      );
    }
    return [...pods.values()];
  }

  close(): void {
    for (const worker of this.#workers.values()) worker.stop();
  }

  #refusal(pod: Pod): Refusal | undefined {
    const forbidden = this.#deps.ruleRefusal(pod);
    if (forbidden !== undefined) return forbidden;
    const node = this.#deps.node();
    if (node === undefined) return undefined;
    const refusal = refusalOf(pod, node, this.active());
    const victims = refusal?.reason.startsWith('OutOf') !== true ? undefined : victimsOf(pod, node, this.active());
    if (victims === undefined) return refusal;
    for (const victim of victims) {
      this.#deps.events.record(victim, 'Warning', preempted.reason, preempted.message);
      void this.terminate(victim, preempted);
    }
    return undefined;
  }

  #resizeRefusal(pod: Pod): Refusal | undefined {
    const node = this.#deps.node();
    const others = this.active().filter((other) => podUid(other) !== podUid(pod));
    return node === undefined ? undefined : resizeRefusalOf(pod, node, others);
  }

  #workerDeps(): PodWorkerDeps {
    return {
      ...this.#deps,
      refusal: (pod) => this.#refusal(pod),
      resizeRefusal: (pod) => this.#resizeRefusal(pod),
      runtimePod: (uid) => runtimePodOf(this.#deps.runtime, uid),
      limit: (work) => this.#limit(work),
      finished: (uid) => {
        this.#workers.delete(uid);
        this.#ends.get(uid)?.();
        this.#ends.delete(uid);
        this.#deps.finished(uid);
      },
    };
  }

  async #limit<T>(work: () => Promise<T>): Promise<T> {
    if (this.#active >= podSyncsMax) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#active++;
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift(); // its place passes on to whoever waits longest
      if (next === undefined) this.#active--;
      else next();
    }
  }
}

/** The pod's newest sandbox that works, or else its newest, with all of its containers. */
export async function runtimePodOf(runtime: ContainerRuntime, uid: string): Promise<RuntimePod> {
  const { sandboxes, containers } = await runtime.podStatus(uid);
  return { sandbox: sandboxes.find(({ state }) => state === 'SANDBOX_READY') ?? sandboxes[0], containers };
}

type Orphan = Pick<PodSandbox, 'podUid' | 'namespace' | 'name'>;

/** All that is known of an orphan is its name; that is enough to end it. */
function orphanPod({ podUid: uid, namespace, name }: Orphan): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { uid, namespace, name, deletionGracePeriodSeconds: orphanGraceSeconds },
    spec: { containers: [] },
  };
}
