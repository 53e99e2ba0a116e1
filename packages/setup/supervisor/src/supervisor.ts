import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Clock, type Logger, type Random, sleep, sleepUnlessAborted } from '@flotilla/base';
import { isSleeping, type ProcessSpec, residentBytes, type SavedCluster, type StateDir, stages } from '@flotilla/cluster';
import { ProbeResultFile } from '@flotilla/system';
import type { RestoreStatus } from './backup-tasks.ts';
import type { ProxyReport } from './checks/check.ts';
import { LimitMonitor } from './limit-monitor.ts';
import { stageProbeIntervalMs, stageTimeoutMs, terminationSlackMs } from './limits.ts';
import { nodesOf, probeResultsArgs, probeResultsDir, processesResult } from './node-results.ts';
import { Prober, type Role } from './prober.ts';
import { FaultLab, type NetworkFaults } from './processes/fault-injection.ts';
import { hasPredecessor, isPredecessor, stopPredecessor, takeOver } from './processes/handover.ts';
import { type HostAccess, ManagedProcess } from './processes/managed-process.ts';
import { stopOrphanedProcesses } from './processes/orphans.ts';
import { recordPlaced, wasPlaced } from './processes/placed.ts';
import { ProcessMonitor } from './processes/process-monitor.ts';
import { isSameProcess } from './processes/same-process.ts';
import { stopPods } from './processes/stop-pods.ts';
import { StuckStarts } from './processes/stuck-starts.ts';
import { longestGraceMs, terminatingPods } from './processes/terminating-pods.ts';
import type { Sandboxes } from './sandbox/sandboxes.ts';

/** One line of `flotilla status`. */
export interface ProcessStatus {
  readonly name: string;
  readonly component: string;
  readonly host: string;
  readonly role: Role;
  /** The process ID, or 0 if the process is not running. */
  readonly pid: number;
  readonly healthy: boolean;
  readonly restarts: number;
  readonly rssBytes: number;
  readonly address: string;
  /** Suspended by fault injection. */
  readonly paused: boolean;
  /** Throttled by fault injection. */
  readonly slow: boolean;
  /** Whether the process should be running; false after a requested stop. */
  readonly wanted: boolean;
  /** Stopped on request, as opposed to waiting for its stage. */
  readonly isStopped?: boolean;
  /** It has passed no health check since it was last started. */
  readonly isStarting?: boolean;
  /** On an API server that waits for a step of a restore. */
  readonly restore?: RestoreStatus;
}

/** A lasting fault of a process or of a host's network, or a kernel limit that is reached. */
export interface HostProblem {
  readonly host: string;
  /** Such as `dns is stopped`. */
  readonly clause: string;
}

export interface SupervisorOptions {
  readonly state: StateDir;
  readonly specs: readonly ProcessSpec[];
  readonly output: 'files' | 'inherit';
  readonly command: readonly [executable: string, ...args: string[]];
  readonly hosts?: HostAccess;
  readonly sandboxes?: Sandboxes | undefined;
  /** Injects network faults. Defaults to the `hosts` option. */
  readonly network?: NetworkFaults | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/**
 * Keeps a cluster's processes running: starts them in stages, restarts those that exit and stops
 * them in reverse order. It judges each process only by its health endpoint.
 */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #all: Map<string, ManagedProcess>;
  /** All processes but the add-ons that the cluster has placed on other nodes. */
  readonly #processes: Map<string, ManagedProcess>;
  readonly #prober: Prober;
  readonly #monitor: ProcessMonitor;
  readonly #limits: LimitMonitor;
  readonly lab: FaultLab;
  /** The step of a restore for which the API servers wait. */
  restore: RestoreStatus | undefined;
  /** Called when `reload` has started the changed processes. */
  onReload: ((saved: SavedCluster) => Promise<void>) | undefined;
  #stopping = false;
  #hasStarted = false;

  constructor(options: SupervisorOptions) {
    const { state, specs, hosts, clock, log } = options;
    for (const folder of [state.logs, state.pids, state.data]) mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#options = options;
    this.#prober = new Prober(state.pki, log);
    this.#monitor = new ProcessMonitor({ clock, isSleeping, isHealthy: (spec) => this.#prober.healthy(spec) });
    this.#limits = new LimitMonitor(clock, log);
    this.#all = new Map(specs.map((spec) => [spec.name, this.#manage(spec)]));
    this.#processes = new Map([...this.#all].filter(([, { spec }]) => wasPlaced(state, spec)));
    this.lab = new FaultLab(this.#processes, options.network ?? hosts, clock);
  }

  get stopping(): boolean {
    return this.#stopping;
  }

  /** Whether the last stage has started. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  find(name: string): ManagedProcess | undefined {
    return this.#processes.get(name);
  }

  /** Stops a previous supervisor's leftover processes, then starts the stages in order. */
  async start(signal: AbortSignal, beforeApiServers?: () => Promise<void>, beforeAddons?: () => unknown): Promise<void> {
    await stopOrphanedProcesses(this.#options.state.pids, this.#options.clock, (name) => !isPredecessor(name));

    // A worker's add-ons wait for no stage, because the earlier ones are not healthy while the API is down.
    const isWorker = !this.#options.specs.some(({ component }) => component === 'apiserver');
    if (isWorker) {
      const addons = [...this.#processes.values()].filter(({ spec }) => spec.placement !== undefined);
      for (const managed of addons) managed.start();
    }

    for (const stage of this.#stages()) {
      if (stage.some(({ spec }) => spec.component === 'apiserver')) await beforeApiServers?.();
      if (stage.some(({ spec }) => spec.stage >= stages.helpers)) beforeAddons?.();
      for (const managed of stage) {
        if (this.#processes.has(managed.spec.name)) managed.start();
      }
      await this.#whenHealthy(stage, signal);
    }
    this.#hasStarted = true;
  }

  /** Applies the saved configuration: stops, restarts or starts only the processes that it changes. */
  async reload(): Promise<void> {
    const saved = this.#options.state.load();
    if (saved === undefined) return;
    while (!this.#hasStarted && !this.#stopping) await sleep(this.#options.clock, stageProbeIntervalMs);

    for (const managed of this.#stages().flat().reverse()) {
      const isUnchanged = saved.specs.some((spec) => isSameProcess(spec, managed.spec, saved.cluster));
      if (isUnchanged) continue;
      await managed.stop();
      this.#all.delete(managed.spec.name);
      this.#processes.delete(managed.spec.name);
    }
    if (this.#stopping) return;

    for (const spec of saved.specs.filter(({ name }) => !this.#all.has(name))) {
      const managed = this.#manage(spec);
      this.#all.set(spec.name, managed);
      if (!wasPlaced(this.#options.state, spec)) continue;
      this.#processes.set(spec.name, managed);
      managed.start();
    }

    await this.onReload?.(saved);
  }

  /** Starts or stops an add-on's process if its placement has changed. */
  async place(spec: ProcessSpec, isPlaced: boolean): Promise<void> {
    const managed = this.#all.get(spec.name);
    if (managed === undefined || this.#stopping) return;

    if (isPlaced && !this.#processes.has(spec.name)) {
      managed.start();
      this.#processes.set(spec.name, managed);
    } else if (!isPlaced) {
      const wasPlacedHere = this.#processes.delete(spec.name);
      if (wasPlacedHere) await managed.stop();
      await stopPredecessor(this.#options.state, spec, this.#options.clock);
    }
    recordPlaced(this.#options.state, spec, isPlaced);
  }

  /** Has each kubelet terminate its pods, as deletion does, and exit. The API, DNS and Services stay up for preStop hooks. */
  async terminatePods(): Promise<void> {
    const { clock, specs } = this.#options;
    const kubelets = [...this.#processes.values()].filter(({ spec }) => spec.podsRootDir !== undefined);
    await Promise.all(kubelets.map((kubelet) => kubelet.requestExit('SIGUSR2')));

    const slackEndMs = clock.monotonicMs() + terminationSlackMs;
    let graceMs = 0;
    while (kubelets.some(({ pid }) => pid !== undefined) && clock.monotonicMs() < slackEndMs + graceMs) {
      await sleep(clock, stageProbeIntervalMs);
      graceMs = Math.max(graceMs, longestGraceMs(terminatingPods(specs)));
    }
  }

  /** Terminates the pods, unless they are to outlive the supervisor, then stops the stages in reverse order. */
  async stop({ keepPods }: { readonly keepPods: boolean }): Promise<void> {
    this.#stopping = true;
    if (!keepPods) await this.terminatePods();

    for (const stage of this.#stages().reverse()) {
      await Promise.all(stage.map((managed) => managed.stop()));
      for (const { spec } of stage) await stopPredecessor(this.#options.state, spec, this.#options.clock);
      if (keepPods) continue;

      const kubelets = stage.flatMap(({ spec: { podsRootDir: root, host } }) => (root === undefined ? [] : [{ root, host }]));
      await Promise.all(
        kubelets.map(async ({ root, host }) => {
          const prefix = (await this.#options.hosts?.enter(host)) ?? [];
          await stopPods([...prefix, ...this.#options.command], root);
        }),
      );
    }
    this.#prober.close();
  }

  /** Monitors the processes until the signal aborts, and passes the problems of each node to its kubelet. */
  async monitor(signal: AbortSignal): Promise<void> {
    const { state, specs, clock, log } = this.#options;
    const files = nodesOf(specs).map((node) => ({
      node,
      file: new ProbeResultFile(probeResultsDir(state, node), 'supervisor', clock, log),
    }));
    void this.#limits.run(() => [...this.#processes.values()], signal);

    const stuckStarts = new StuckStarts(clock, log);
    while (!signal.aborted) {
      const delayMs = await this.#monitor.check([...this.#processes.values()]);
      if (signal.aborted) return;
      for (const managed of this.#processes.values()) if (this.#monitor.isStarting(managed)) stuckStarts.check(managed);

      const problems = this.problems();
      for (const { node, file } of files) {
        const clauses = problems.filter(({ host }) => host === node).map(({ clause }) => clause);
        file.publish([processesResult(clauses)]);
      }
      await sleepUnlessAborted(clock, delayMs, signal);
    }
  }

  /** The injected faults, and what `monitor` has found. */
  problems(): readonly HostProblem[] {
    if (this.#stopping) return [];
    const injected = this.lab.hosts.filter(({ cut, slow }) => cut || slow);
    // The probes of a host that is cut off fail, whatever its processes do.
    const cutHosts = injected.filter(({ cut }) => cut).map(({ name }) => name);
    const reachable = [...this.#processes.values()].filter(({ spec }) => !cutHosts.includes(spec.host));

    const { specs } = this.#options;
    const machineHost = nodesOf(specs)[0] ?? specs[0]?.host ?? '';
    return [
      ...this.#limits.problems(machineHost),
      ...injected.map(({ name, cut }) => ({ host: name, clause: `the network is ${cut ? 'cut' : 'slowed'} by "flotilla lab"` })),
      ...reachable.flatMap((managed) => {
        const problem = this.lab.isSlow(managed) ? 'is slowed by "flotilla lab"' : this.#monitor.problemOf(managed);
        return problem === undefined ? [] : { host: managed.spec.host, clause: `${managed.spec.name} ${problem}` };
      }),
    ];
  }

  proxyReports(): Promise<readonly ProxyReport[]> {
    const proxies = this.#options.specs.filter(({ component }) => component === 'proxy');
    return Promise.all(proxies.map((spec) => this.#prober.proxyReport(spec)));
  }

  /** Probes every process, or those of one component. */
  async status(component?: string): Promise<ProcessStatus[]> {
    const selected = [...this.#processes.values()].filter(({ spec }) => component === undefined || spec.component === component);
    return Promise.all(selected.map((managed) => this.#statusOf(managed)));
  }

  /** Probes the health of each process. This is cheaper than `status`, which also reads their metrics. */
  health(): Promise<Pick<ProcessStatus, 'name' | 'healthy' | 'restarts'>[]> {
    return Promise.all(
      [...this.#processes.values()].map(async ({ spec, pid, restarts }) => ({
        name: spec.name,
        healthy: pid !== undefined && (await this.#prober.healthy(spec)),
        restarts,
      })),
    );
  }

  async #statusOf(managed: ManagedProcess): Promise<ProcessStatus> {
    const { spec, pid, restarts, wanted } = managed;
    const slow = this.lab.isSlow(managed);
    const paused = managed.paused && !slow;
    const [healthy, role] =
      pid === undefined || paused // do not probe a stopped or paused process, which cannot respond
        ? [false, '' as const]
        : await Promise.all([this.#prober.healthy(spec), this.#prober.role(spec)]);

    const rssBytes = pid === undefined ? 0 : residentBytes(pid);
    return {
      name: spec.name,
      component: spec.component,
      host: spec.host,
      role,
      pid: pid ?? 0,
      healthy,
      restarts,
      rssBytes,
      address: spec.address,
      paused,
      slow,
      wanted,
      isStopped: this.#hasStarted && !wanted,
      isStarting: !healthy && this.#monitor.isStarting(managed),
      ...(spec.component === 'apiserver' && this.restore !== undefined && { restore: this.restore }),
    };
  }

  #manage(spec: ProcessSpec): ManagedProcess {
    const { state, output, command, sandboxes, clock, random, log } = this.#options;
    const hosts = spec.isOutside === true ? undefined : this.#options.hosts;
    const logFile = output === 'files' ? join(state.logs, `${spec.name}.log`) : undefined;
    const files = { logFile, pidFile: join(state.pids, `${spec.name}.pid`) };
    const beforeStart = (isWanted: () => boolean) => this.#replacePredecessor(spec, isWanted);
    const extraArgs = probeResultsArgs(state, spec);
    return new ManagedProcess(spec, { clock, random, log, command, extraArgs, hosts, sandboxes, beforeStart, ...files });
  }

  /** Waits for the other daemons first: the successor then starts faster, and sites keep serving if the upgrade fails. */
  async #replacePredecessor(spec: ProcessSpec, isWanted: () => boolean): Promise<void> {
    const { state, clock } = this.#options;
    for (const other of this.#processes.values()) {
      if (other.spec.stage >= stages.helpers) continue;
      while (isWanted() && hasPredecessor(state, spec) && !(await this.#prober.healthy(other.spec)))
        await sleep(clock, stageProbeIntervalMs);
    }
    await takeOver(state, spec, isWanted, this.#options);
  }

  #stages(): ManagedProcess[][] {
    const all = [...this.#all.values()];
    const numbers = [...new Set(all.map(({ spec }) => spec.stage))].sort((a, b) => a - b);
    return numbers.map((number) => all.filter(({ spec }) => spec.stage === number));
  }

  async #whenHealthy(stage: readonly ManagedProcess[], signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    const deadlineMs = clock.monotonicMs() + stageTimeoutMs;

    const waiting = stage.filter(({ wanted }) => wanted);
    while (clock.monotonicMs() < deadlineMs) {
      // Probe one process at a time, because probing one that is still starting only takes CPU time from it.
      while (waiting[0] !== undefined && (await this.#prober.healthy(waiting[0].spec))) waiting.shift();
      if (waiting.length === 0) return;
      await sleep(clock, stageProbeIntervalMs, signal);
    }
    log.warn({ waiting: waiting[0]?.spec.name }, 'timed out waiting for processes to become healthy; starting the next stage');
  }
}
