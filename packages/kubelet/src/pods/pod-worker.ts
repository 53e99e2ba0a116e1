import { durationMs, equalJson, type Pod } from '@flotilla/api';
import { backoffMs, type Cancel } from '@flotilla/base';
import { RuntimeError, StopDeadline } from '@flotilla/runtimes';
import { podRetry, slowStartMs } from '../limits.js';
import { type Finish, type Plan, plan } from '../pod-model/plan.js';
import { graceMs, isFinished, isTerminating, podKey, podText, podUid, type RuntimePod } from '../pod-model/pod-state.js';
import { featureRefusal, type NodeFeatures, nodeFeatures } from '../pod-model/unsupported-fields.js';
import { podStatus } from '../status/pod-status.js';
import { withTerminationMessages } from '../status/termination-messages.js';
import { ContainerResizer } from './container-resizer.js';
import { stopContainers, stopPod } from './container-stopper.js';
import { removeOldContainers } from './old-containers.js';
import { saveCheckpoint } from './pod-checkpoint.js';
import type { PodWorkerDeps } from './pod-worker-deps.js';

/** The node puts an end to a pod that the API still wants. */
export interface Termination {
  readonly reason: string;
  readonly message: string;
  /** What the pod gets to end by itself, if it does not ask for less. */
  readonly graceSeconds: number;
  /** It has broken a rule of its own: that is no disruption, which controllers would forgive. */
  readonly deserved?: boolean;
}

/** Makes one pod real. Only ever does one thing at a time; whatever happens in the meantime makes it look again afterwards. */
export class PodWorker {
  readonly #deps: PodWorkerDeps;
  #pod: Pod;
  #gone = false;
  #dirty = false;
  #busy = false;
  #cancelTimer: Cancel | undefined;
  /** Of the containers that are ending right now; once the whole pod is, there is one for all. */
  #deadlines: readonly StopDeadline[] = [];
  #stopping: Promise<void> = Promise.resolve();
  /** The node is being stopped: the worker syncs no more. */
  #halted = false;
  #hasCheckpoint = false;
  #terminated = false;
  #admitted: boolean;
  #finish: Finish | undefined;
  /** The most that the pod gets to end by itself. */
  #graceMaxMs = Number.POSITIVE_INFINITY;
  readonly #endListeners: (() => void)[] = [];
  /** Attempts in a row that did not get where the pod is to be. */
  #failures = 0;
  #refreshVolumesAtMs: number;
  /** Aborts what the pod's start waits for. */
  #starting = new AbortController();
  #looks = 0;
  #lookPublished = 0;
  #waiting = new Map<string, { reason: string; message: string }>();
  readonly #startTimeMs: number;
  readonly #firstSeenMs: number;
  /** Why the next look is taken. */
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
    this.#admitted = pod.status?.startTime !== undefined; // by an earlier kubelet
    this.wake();
  }

  get pod(): Pod {
    return this.#pod;
  }

  get gone(): boolean {
    return this.#gone;
  }

  /** Whether the node has given the pod room and ports. */
  get occupiesNode(): boolean {
    return this.#admitted && !this.#gone && !this.#terminated && !isFinished(this.#deps.statuses.withNewestStatus(this.#pod));
  }

  update(pod: Pod): void {
    // Volumes of the downward API show both.
    const { labels, annotations } = this.#pod.metadata;
    if (!equalJson([labels, annotations], [pod.metadata.labels, pod.metadata.annotations])) this.#refreshVolumesAtMs = 0;
    this.#pod = pod;
    if (this.#operation === 'sync') this.#operation = 'update';
    if (isTerminating(pod)) this.#hurry();
    this.wake();
  }

  /** The API has it no more. */
  remove(): void {
    this.#gone = true;
    this.#hurry();
    this.wake();
  }

  /** Ends the pod for good, as failed. Resolves when nothing of it runs any more. */
  terminate({ reason, message, graceSeconds, deserved = false }: Termination): Promise<void> {
    this.#finish ??= { phase: 'Failed', reason, message, disrupted: !deserved };
    this.#graceMaxMs = graceSeconds * 1_000;
    this.#hurry();
    return new Promise((resolve) => {
      this.#endListeners.push(resolve);
      this.wake();
    });
  }

  /** Terminates the containers and the sandbox, and leaves the pod to the next kubelet. Does not wait for a sync that hangs on the API. */
  async halt(): Promise<void> {
    const { runtimePod, probes } = this.#deps;
    const uid = podUid(this.#pod);
    this.#halted = true;
    this.#starting.abort();
    probes.stopLivenessOf(uid);
    await this.#stopping.catch(() => {}); // no preStop hook runs twice
    await stopPod(this.#deps, this.#pod, await runtimePod(uid), this.#graceMs);
    this.#waiting.clear();
    if (this.#admitted) await this.#publish();
  }

  wake(): void {
    this.#dirty = true;
    if (!this.#busy) void this.#run();
    else if (this.#deadlines.length > 0) void this.#publish(); // containers end one by one while the worker waits for all of them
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
        // While the runtime is away all pods fail, again and again: once is enough.
        if (this.#failures === 0 || !(error instanceof RuntimeError))
          log.error({ err: error, pod: podKey(this.#pod) }, 'pod sync failed');
        againMs = this.#retryMs();
      }
      times.synced(operation, (clock.monotonicMs() - beginMs) / 1_000);
      if (againMs === undefined) return; // the pod is gone for good
      this.#cancelTimer = this.#deps.clock.after(Math.max(againMs, 1), () => this.wake());
    }
    if (shutdown.aborted) this.#cancelTimer?.();
    this.#busy = false;
  }

  stop(): void {
    this.#cancelTimer?.();
  }

  /** @returns when to look again, or undefined when there is nothing left to look at */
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

  /** Containers that take other resources only with a new start are stopped for it. */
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

  /** @returns after how many milliseconds each failed start is to be tried again */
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
      this.#deadlines = stops.map(({ deadline }) => deadline);
      this.#stopping = stopContainers(this.#deps, this.#pod, runtime, stops);
      await this.#stopping;
      this.#deadlines = [];
      this.#dirty = true; // what was killed may have to be started again
      return [];
    }
    if (next.start.length === 0) return [];
    this.#starting = new AbortController();
    const { signal } = this.#starting;
    if (this.#gone || isTerminating(this.#pod) || this.#finish !== undefined) this.#starting.abort(); // since the plan was made
    this.#resizer.starting(this.#pod);
    // As the runtime had it: a container whose postStart hook goes on has not started yet.
    const isUntold = statuses.withNewestStatus(this.#pod).status?.containerStatuses === undefined;
    const cancelTelling = isUntold ? clock.after(slowStartMs, () => void this.#publish(runtime)) : () => {};
    const failures = await starter.start(this.#pod, next, runtime, { signal, limit }).finally(cancelTelling);
    return failures.map(({ container, reason, message, retryMs }) => {
      if (container !== undefined) this.#waiting.set(container, { reason, message });
      this.#dirty ||= reason === 'RunContainerError'; // it counts as an exit: the next look decides on a restart
      return retryMs ?? this.#retryMs();
    });
  }

  /** The pod is over (Succeeded or Failed) but stays in the API: nothing of it may run, and its address is free again. */
  async #end(runtime: RuntimePod): Promise<number> {
    await this.#stopAll(runtime);
    if (runtime.sandbox !== undefined) await this.#deps.runtime.stopPodSandbox(runtime.sandbox.id);
    this.#deps.probes.forget(podUid(this.#pod));
    this.#waiting.clear();
    await this.#publish();
    for (const tell of this.#endListeners.splice(0)) tell();
    await this.#deps.volumes.release(this.#pod); // which may fail; the pod has ended all the same
    return this.#deps.resyncMs;
  }

  async #terminate(runtime: RuntimePod): Promise<number> {
    const uid = podUid(this.#pod);
    this.#waiting.clear();
    this.#deps.probes.stopLivenessOf(uid);
    await this.#stopAll(runtime);
    if (runtime.sandbox !== undefined) await this.#deps.runtime.stopPodSandbox(runtime.sandbox.id);
    this.#deps.probes.forget(uid);
    this.#terminated = true;
    await this.#publish();
    for (const tell of this.#endListeners.splice(0)) tell();
    if (!(await this.#deps.statuses.flush(uid))) return this.#retryMs();
    await this.#deps.volumes.release(this.#pod); // before the pod is gone: its successor may want them on another node
    await this.#deps.deletePod(this.#pod);
    return this.#deps.resyncMs; // the watch tells when it is gone; finalizers may keep it for longer
  }

  async #tearDown(runtime: RuntimePod): Promise<undefined> {
    const uid = podUid(this.#pod);
    const { runtime: containers, probes, statuses, volumes, endedLogs, starter, traces, finished } = this.#deps;
    probes.stopLivenessOf(uid);
    statuses.forget(uid);
    await this.#stopAll(runtime);
    await endedLogs.keepPod(this.#pod, volumes.logDir(this.#pod));
    for (const { id } of (await containers.podStatus(uid)).sandboxes) await containers.removePodSandbox(id);
    probes.forget(uid);
    starter.forget(uid);
    traces?.forget(uid);
    await volumes.remove(this.#pod);
    for (const tell of this.#endListeners.splice(0)) tell();
    finished(uid);
    return undefined;
  }

  async #stopAll(runtime: RuntimePod): Promise<void> {
    const running = runtime.containers.filter(({ state }) => state !== 'CONTAINER_EXITED');
    if (running.length === 0) return;
    const deadline = this.#deadlines[0] ?? new StopDeadline(this.#deps.clock.monotonicMs() + this.#graceMs);
    this.#deadlines = [deadline];
    const stops = running.map((status) => ({ status, message: `Stopping container ${status.name}`, deadline }));
    this.#stopping = stopContainers(this.#deps, this.#pod, runtime, stops);
    await this.#stopping;
  }

  /** @param known what the runtime has of the pod, if it is not to be asked */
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
    const seen = known ?? (await runtimePod(podUid(this.#pod)));
    const runtime = await withTerminationMessages(this.#pod, seen, volumes.podDir(this.#pod));
    if (this.#gone || look < this.#lookPublished) return; // a later one was faster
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
      finished: this.#finish,
      terminated: this.#terminated,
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

  /** ConfigMaps, Secrets and tokens change while the pod runs; what it sees of them follows within a resync. */
  async #refreshVolumes({ sandbox }: RuntimePod): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    if (sandbox === undefined || nowMs < this.#refreshVolumesAtMs) return;
    this.#refreshVolumesAtMs = nowMs + this.#deps.resyncMs;
    await this.#deps.volumes.prepare(this.#pod, { isRunning: true });
  }
}
