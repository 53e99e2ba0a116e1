import { durationMs, equalJson, type Pod } from '@flotilla/api';
import { backoffMs, type Cancel } from '@flotilla/base';
import { RuntimeError, StopDeadline } from '@flotilla/runtimes';
import { podCleanupTimeoutMs, podRetry, slowStartMs } from '../limits.js';
import { type Finish, type Plan, plan } from '../pod-model/plan.js';
import { graceMs, isFinished, isTerminating, podKey, podText, podUid, type RuntimePod } from '../pod-model/pod-state.js';
import { featureRefusal, type NodeFeatures, nodeFeatures } from '../pod-model/unsupported-fields.js';
import { podStatus } from '../status/pod-status.js';
import { withTerminationMessages } from '../status/termination-messages.js';
import { ContainerResizer } from './container-resizer.js';
import { type Stop, stopContainers, stopPod } from './container-stopper.js';
import { removeOldContainers } from './old-containers.js';
import { saveCheckpoint } from './pod-checkpoint.js';
import type { PodWorkerDeps } from './pod-worker-deps.js';
import { removePodContent } from './remove-pod-content.js';

/** The node terminates a pod that has not been deleted: an eviction, a preemption or a shutdown. */
export interface Termination {
  readonly reason: string;
  readonly message: string;
  /** The grace period, unless the pod's own is shorter. */
  readonly graceSeconds: number;
  /** The pod exceeded its own limits, so it gets no `DisruptionTarget` condition. */
  readonly deserved?: boolean;
}

/** Reconciles one pod. Syncs never overlap; a change during a sync triggers another one. */
export class PodWorker {
  readonly #deps: PodWorkerDeps;
  #pod: Pod;
  #gone = false;
  #dirty = false;
  #busy = false;
  #cancelTimer: Cancel | undefined;
  /** Deadlines of the containers that are stopping. A terminating pod has one for all its containers. */
  #deadlines: readonly StopDeadline[] = [];
  #stopping: Promise<void> = Promise.resolve();
  /** The node is being stopped: the worker syncs no more. */
  #halted = false;
  #hasCheckpoint = false;
  #terminated = false;
  #admitted: boolean;
  #finish: Finish | undefined;
  /** No container runs or will start. `#finish` is reported only then: controllers replace a finished pod. */
  #hasStopped = false;
  /** The containers of a finished pod are kept for their logs, unless it was evicted or the disk is full. */
  #content: 'kept' | 'unwanted' | 'removed' = 'kept';
  /** Upper bound on the pod's grace period. */
  #graceMaxMs = Number.POSITIVE_INFINITY;
  readonly #endListeners: (() => void)[] = [];
  /** Consecutive failed syncs. */
  #failures = 0;
  #refreshVolumesAtMs: number;
  /** Cancels a start in progress. */
  #starting = new AbortController();
  #looks = 0;
  #lookPublished = 0;
  #waiting = new Map<string, { reason: string; message: string }>();
  readonly #startTimeMs: number;
  readonly #firstSeenMs: number;
  /** What triggered the next sync. */
  #operation: 'create' | 'update' | 'sync' = 'create';
  #hasRun: boolean;
  readonly #resizer: ContainerResizer;

  constructor(deps: PodWorkerDeps, pod: Pod) {
    this.#deps = deps;
    this.#resizer = new ContainerResizer(deps);
    this.#pod = pod;
    const since = Date.parse(pod.status?.startTime ?? '');
    this.#startTimeMs = Number.isNaN(since) ? deps.clock.wallMs() : since;
    this.#firstSeenMs = deps.clock.monotonicMs();
    this.#hasRun = (pod.status?.phase ?? 'Pending') !== 'Pending';
    this.#refreshVolumesAtMs = this.#firstSeenMs + deps.resyncMs;
    this.#admitted = pod.status?.startTime !== undefined; // admitted by an earlier kubelet
    this.wake();
  }

  get pod(): Pod {
    return this.#pod;
  }

  get gone(): boolean {
    return this.#gone;
  }

  /** Whether the pod was admitted, and so holds resources and host ports. */
  get occupiesNode(): boolean {
    return this.#admitted && !this.#gone && !this.#terminated && !isFinished(this.#deps.statuses.withNewestStatus(this.#pod));
  }

  update(pod: Pod): void {
    // Downward API volumes expose labels and annotations, so a change triggers a refresh.
    const { labels, annotations } = this.#pod.metadata;
    if (!equalJson([labels, annotations], [pod.metadata.labels, pod.metadata.annotations])) this.#refreshVolumesAtMs = 0;
    this.#pod = pod;
    if (this.#operation === 'sync') this.#operation = 'update';
    if (isTerminating(pod)) this.#hurry();
    this.wake();
  }

  /** The pod was removed from the API. */
  remove(): void {
    this.#gone = true;
    this.#hurry();
    this.wake();
  }

  /** Terminates the pod and marks it Failed. Resolves when its containers have stopped and its volumes are released. */
  terminate({ reason, message, graceSeconds, deserved = false }: Termination): Promise<void> {
    this.#finish ??= { phase: 'Failed', reason, message, disrupted: !deserved };
    this.#graceMaxMs = graceSeconds * 1_000;
    this.#hurry();
    return this.#untilEnded();
  }

  /** Deletes the containers of a finished pod, to free disk space. Does nothing for any other pod. */
  async reclaim(): Promise<void> {
    if (!this.#hasStopped || this.#terminated || this.#halted || this.#gone || this.#content !== 'kept') return;
    this.#content = 'unwanted';
    await this.#untilEnded();
  }

  /**
   * Stops the containers and the sandbox, and leaves the pod in the API for the next kubelet. Does
   * not wait for a sync that is blocked on the API server.
   */
  async halt(): Promise<void> {
    const { runtimePod, probes } = this.#deps;
    const uid = podUid(this.#pod);
    this.#halted = true;
    this.#starting.abort();
    probes.stopLivenessOf(uid);
    await this.#stopping.catch(() => {}); // avoids running a preStop hook twice
    await stopPod(this.#deps, this.#pod, await runtimePod(uid), this.#graceMs);
    this.#hasStopped = true;
    this.#waiting.clear();
    if (this.#admitted) await this.#publish();
  }

  wake(): void {
    this.#dirty = true;
    if (!this.#busy) void this.#run();
    else if (this.#deadlines.length > 0) void this.#publish(); // report each container's exit while the worker waits for the rest
  }

  #untilEnded(): Promise<void> {
    return new Promise((resolve) => {
      this.#endListeners.push(resolve);
      this.wake();
    });
  }

  #notifyEnded(): void {
    for (const notify of this.#endListeners.splice(0)) notify();
  }

  #hurry(): void {
    this.#starting.abort();
    const atMs = this.#deps.clock.monotonicMs() + this.#graceMs;
    for (const deadline of this.#deadlines) deadline.bringForward(atMs);
  }

  get #graceMs(): number {
    return Math.min(graceMs(this.#pod), this.#graceMaxMs);
  }

  async #run(): Promise<void> {
    const { log, shutdown, clock, times, traces } = this.#deps;
    this.#busy = true;
    while (this.#dirty && !shutdown.aborted) {
      this.#dirty = false;
      this.#cancelTimer?.();
      let againMs: number | undefined = this.#deps.resyncMs;
      const [operation, beginMs] = [this.#operation, clock.monotonicMs()];
      this.#operation = 'sync';
      try {
        againMs = await (traces === undefined ? this.#sync() : traces.sync(this.#pod, operation, () => this.#sync()));
      } catch (error) {
        // While the runtime is down every sync fails; log that once.
        if (this.#failures === 0 || !(error instanceof RuntimeError))
          log.error({ err: error, pod: podKey(this.#pod) }, 'pod sync failed');
        againMs = this.#retryMs();
      }
      times.synced(operation, (clock.monotonicMs() - beginMs) / 1_000);
      if (againMs === undefined) return; // the pod is deleted
      this.#cancelTimer = this.#deps.clock.after(Math.max(againMs, 1), () => this.wake());
    }
    if (shutdown.aborted) this.#cancelTimer?.();
    this.#busy = false;
  }

  stop(): void {
    this.#cancelTimer?.();
  }

  /** @returns the delay until the next sync, or undefined if the pod is deleted */
  async #sync(): Promise<number | undefined> {
    const { runtimePod, statuses } = this.#deps;
    const runtime = await runtimePod(podUid(this.#pod));
    if (this.#halted) return undefined;
    if (this.#gone) return this.#tearDown(runtime);
    if (isTerminating(this.#pod)) return this.#terminate(runtime);
    if (this.#finish !== undefined || isFinished(statuses.withNewestStatus(this.#pod))) return this.#end(runtime);
    if (!this.#admitted) this.#admit(await nodeFeatures(this.#deps.runtime));
    if (!this.#admitted) return this.#end(runtime);
    this.#hasCheckpoint ||= saveCheckpoint(this.#deps.volumes.podDir(this.#pod), this.#pod, this.#deps.log);
    const next = this.#plan(runtime);
    if (next.finished !== undefined) {
      this.#finish = next.finished;
      const { reason, message = '' } = next.finished;
      if (reason !== undefined) this.#deps.events.record(this.#pod, 'Normal', reason, message);
      return this.#end(runtime);
    }
    this.#waiting = new Map(next.waiting);
    const failures = await this.#carryOut(await this.#withResizes(next, runtime), runtime);
    if (failures.length === 0) this.#failures = 0;
    await this.#publish();
    await this.#refreshVolumes(runtime);
    const keepLog = (path: string) => this.#deps.endedLogs.keepRun(this.#pod, path);
    await removeOldContainers(this.#deps.runtime, await runtimePod(podUid(this.#pod)), keepLog);
    return Math.min(this.#deps.resyncMs, next.wakeInMs ?? this.#deps.resyncMs, ...failures);
  }

  #admit(features: NodeFeatures): void {
    const refusal = featureRefusal(this.#pod, features) ?? this.#deps.refusal(this.#pod);
    this.#admitted = refusal === undefined;
    if (refusal === undefined) return;
    const { reason, message } = refusal;
    this.#deps.events.record(this.#pod, 'Warning', reason, message);
    this.#finish = { phase: 'Failed', reason, message: `Pod was rejected: ${message}`, refused: true };
  }

  #plan(runtime: RuntimePod): Plan {
    const { clock, backoff, probes } = this.#deps;
    probes.sync(this.#deps.statuses.withNewestStatus(this.#pod), runtime);
    const uid = podUid(this.#pod);
    return plan({
      pod: this.#pod,
      runtime,
      nowMs: clock.wallMs(),
      startTimeMs: this.#startTimeMs,
      backoff: (name, finishedAtMs) => ({
        remainingMs: backoff.remainingMs(`${uid}/${name}`, finishedAtMs),
        currentMs: backoff.currentMs(`${uid}/${name}`),
      }),
      failedProbe: (id) => probes.failedProbe(id),
      isStarted: (id) => probes.isStarted(id),
    });
  }

  /** Stops the containers whose `resizePolicy` requires a restart. */
  async #withResizes(next: Plan, runtime: RuntimePod): Promise<Plan> {
    if (this.#halted) return next;
    const pod = this.#deps.statuses.withNewestStatus(this.#pod);
    const resizes = await this.#resizer.resize(pod, runtime);
    const restarts = resizes.flatMap(({ container: { name }, containerId }) => {
      const status = runtime.containers.find(({ id }) => id === containerId);
      return status === undefined ? [] : [{ status, message: `Container ${name} resize requires restart` }];
    });
    return restarts.length === 0 ? next : { ...next, kill: [...next.kill, ...restarts] };
  }

  /** @returns the retry delay of each failed start, in milliseconds */
  async #carryOut(next: Plan, runtime: RuntimePod): Promise<number[]> {
    const { clock, events, limit, starter, statuses } = this.#deps;
    if (this.#halted) return [];
    for (const [name, { reason }] of next.waiting) {
      if (reason !== 'CrashLoopBackOff') continue;
      const message = `Back-off restarting failed container ${name} in pod ${podText(this.#pod)}`;
      events.record(this.#pod, 'Warning', 'BackOff', message, name);
    }
    if (next.kill.length > 0) {
      const stops = next.kill.map(({ status, message, graceSeconds }) => {
        const ms = graceSeconds === undefined ? this.#graceMs : durationMs(graceSeconds);
        return { status, message, deadline: new StopDeadline(clock.monotonicMs() + ms) };
      });
      await this.#stop(runtime, stops);
      this.#dirty = true; // killed containers may need a restart
      return [];
    }
    if (next.start.length === 0) return [];
    this.#starting = new AbortController();
    const { signal } = this.#starting;
    if (this.#gone || isTerminating(this.#pod) || this.#finish !== undefined) this.#starting.abort(); // changed after the plan was computed
    this.#resizer.starting(this.#pod);
    // Use the earlier runtime state: a container has not started until its postStart hook ends.
    const isUntold = statuses.withNewestStatus(this.#pod).status?.containerStatuses === undefined;
    const cancelTelling = isUntold ? clock.after(slowStartMs, () => void this.#publish(runtime)) : () => {};
    const failures = await starter.start(this.#pod, next, runtime, { signal, limit }).finally(cancelTelling);
    return failures.map(({ container, reason, message, retryMs }) => {
      if (container !== undefined) this.#waiting.set(container, { reason, message });
      this.#dirty ||= reason === 'RunContainerError'; // it counts as an exit: the next sync decides on a restart
      return retryMs ?? this.#retryMs();
    });
  }

  /** The pod is Succeeded or Failed but stays in the API: stops what still runs and releases its IP and volumes. */
  async #end(runtime: RuntimePod): Promise<number> {
    await this.#stopAll(runtime);
    if (runtime.sandbox !== undefined) await this.#deps.runtime.stopPodSandbox(runtime.sandbox.id);
    this.#deps.probes.forget(podUid(this.#pod));
    this.#waiting.clear();
    this.#hasStopped = true;
    await this.#publish(); // first, because releasing may fail
    const cancelTimeout = this.#deps.clock.after(podCleanupTimeoutMs, () => this.#notifyEnded());
    try {
      await this.#releaseFinished();
    } finally {
      cancelTimeout();
      this.#notifyEnded();
    }
    return this.#deps.resyncMs;
  }

  async #releaseFinished(): Promise<void> {
    const { statuses, volumes } = this.#deps;
    const isEvicted = statuses.withNewestStatus(this.#pod).status?.reason === 'Evicted';
    if (this.#content === 'kept' && isEvicted) this.#content = 'unwanted';
    if (this.#content === 'kept') await volumes.release(this.#pod);
    if (this.#content !== 'unwanted') return;
    await removePodContent(this.#deps, this.#pod);
    this.#content = 'removed';
  }

  async #terminate(runtime: RuntimePod): Promise<number> {
    const uid = podUid(this.#pod);
    this.#waiting.clear();
    this.#deps.probes.stopLivenessOf(uid);
    await this.#stopAll(runtime);
    if (runtime.sandbox !== undefined) await this.#deps.runtime.stopPodSandbox(runtime.sandbox.id);
    this.#deps.probes.forget(uid);
    this.#hasStopped = true;
    this.#terminated = true;
    await this.#publish();
    this.#notifyEnded();
    if (!(await this.#deps.statuses.flush(uid))) return this.#retryMs();
    await this.#deps.volumes.release(this.#pod); // before deletion: its replacement may need them on another node
    await this.#deps.deletePod(this.#pod);
    return this.#deps.resyncMs; // the watch reports the deletion, which finalizers may delay
  }

  async #tearDown(runtime: RuntimePod): Promise<undefined> {
    const uid = podUid(this.#pod);
    const { probes, statuses, starter, traces, finished } = this.#deps;
    probes.stopLivenessOf(uid);
    statuses.forget(uid);
    await this.#stopAll(runtime);
    probes.forget(uid);
    starter.forget(uid);
    traces?.forget(uid);
    await removePodContent(this.#deps, this.#pod);
    this.#notifyEnded();
    finished(uid);
    return undefined;
  }

  async #stopAll(runtime: RuntimePod): Promise<void> {
    const running = runtime.containers.filter(({ state }) => state !== 'CONTAINER_EXITED');
    if (running.length === 0) return;
    const deadline = new StopDeadline(this.#deps.clock.monotonicMs() + this.#graceMs);
    const stops = running.map((status) => ({ status, message: `Stopping container ${status.name}`, deadline }));
    await this.#stop(runtime, stops);
  }

  /** A deadline does not outlive its stop: as in Kubernetes, a retry gets the preStop hook and the whole grace period. */
  async #stop(runtime: RuntimePod, stops: readonly Stop[]): Promise<void> {
    this.#deadlines = stops.map(({ deadline }) => deadline);
    this.#stopping = stopContainers(this.#deps, this.#pod, runtime, stops);
    try {
      await this.#stopping;
    } finally {
      this.#deadlines = [];
    }
  }

  /** @param known the pod's runtime state; queried if omitted */
  async #publish(known?: RuntimePod): Promise<void> {
    if (this.#gone) return;
    const {
      statuses,
      probes,
      clock,
      runtime: { name },
      hostIp,
      runtimePod,
      volumes,
    } = this.#deps;
    const look = ++this.#looks;
    // Read these flags before the runtime's state, so that the state is never older than they are.
    const finished = this.#hasStopped ? this.#finish : undefined;
    const terminated = this.#terminated;
    const seen = known ?? (await runtimePod(podUid(this.#pod)));
    const runtime = await withTerminationMessages(this.#pod, seen, volumes.podDir(this.#pod));
    if (this.#gone || look < this.#lookPublished) return; // a newer status was already published
    this.#lookPublished = look;
    const pod = statuses.withNewestStatus(this.#pod);
    probes.sync(pod, runtime);
    const status = podStatus({
      pod,
      runtime,
      runtimeName: name,
      features: this.#deps.starter.featuresOf(pod),
      waiting: this.#waiting,
      isReady: (id) => probes.isReady(id),
      isStarted: (id) => probes.isStarted(id),
      hostIp,
      startTimeMs: this.#startTimeMs,
      nowMs: clock.wallMs(),
      finished,
      terminated,
      resize: this.#resizer.state,
      resourcesOf: (id, container) => this.#resizer.resourcesOf(pod, id, container),
    });
    statuses.set(this.#pod, status);
    if (this.#hasRun || status.phase !== 'Running') return;
    this.#hasRun = true;
    this.#deps.times.started((clock.monotonicMs() - this.#firstSeenMs) / 1_000);
  }

  #retryMs(): number {
    return backoffMs(++this.#failures, podRetry, this.#deps.random);
  }

  /** Refreshes ConfigMap, Secret and token volumes, once per resync. */
  async #refreshVolumes({ sandbox }: RuntimePod): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    if (sandbox === undefined || nowMs < this.#refreshVolumesAtMs) return;
    this.#refreshVolumesAtMs = nowMs + this.#deps.resyncMs;
    await this.#deps.volumes.refresh(this.#pod);
  }
}
