import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, rmSync } from 'node:fs';
import { backoffMs, type Cancel, type Clock, type Logger, type Random, sleep } from '@flotilla/base';
import { childOf, identify, type ProcessIdentity, type ProcessSpec, signalProcess } from '@flotilla/cluster';
import { isDiskFull } from '@flotilla/system';
import { childPollMs, restartBackoff, restartResetMs, stopGraceMs } from '../limits.ts';
import type { Sandbox, Sandboxes } from '../sandbox/sandboxes.ts';
import { prioritize } from './cpu-priority.ts';
import { mallocSettings, withNodeFlags } from './node-flags.ts';
import { writePidFile } from './pid-file.ts';
import { openSocketsFor } from './socket-opener.ts';

export interface ManagedProcessDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** The command line up to the component's name: node, the flotilla executable and any flags. */
  readonly command: readonly [executable: string, ...args: string[]];
  /** Flags besides those of the process's spec. */
  readonly extraArgs?: readonly string[];
  /** Runs the command in its host's Linux namespaces; undefined if the cluster's hosts have none of their own. */
  readonly hosts: HostAccess | undefined;
  /** Confines the daemons of a machine. */
  readonly sandboxes?: Sandboxes | undefined;
  /** Runs before each start of a machine's daemon. */
  beforeStart?(isWanted: () => boolean): Promise<void>;
  /** If undefined, the process writes to the supervisor's output. */
  readonly logFile: string | undefined;
  readonly pidFile: string;
}

/** Runs processes in namespace-based hosts, and injects network faults. */
export interface HostAccess {
  /**
   * Recreates the hosts if necessary.
   * @returns a command prefix (nsenter), which runs the command as its child
   */
  enter(host: string): Promise<readonly string[]>;
  /** Hosts that can be cut off from the others. */
  readonly separable?: readonly string[];
  /**
   * Connects a host to the others, or partitions it.
   * @throws Error
   */
  connect?(host: string, connected: boolean): Promise<void>;
  /**
   * Adds or removes rate limiting on a host's network.
   * @throws Error
   */
  slowDown?(host: string, slow: boolean): Promise<void>;
}

/** One process, kept running as systemd's `Restart=always` would. */
export class ManagedProcess {
  readonly spec: ProcessSpec;
  /** The number of restarts after an unexpected exit. Requested stops and starts do not count. */
  restarts = 0;
  readonly #deps: ManagedProcessDeps;
  #wanted = false;
  #pausedPid: number | undefined;
  /** The process itself, or the nsenter that is its parent. */
  #child: ChildProcess | undefined;
  #identity: ProcessIdentity | undefined;
  #failures = 0;
  #pendingRestart: Cancel | undefined;
  #exited: Promise<void> = Promise.resolve();
  #starting = false;
  #started: Promise<void> = Promise.resolve();

  constructor(spec: ProcessSpec, deps: ManagedProcessDeps) {
    this.spec = spec;
    this.#deps = deps;
  }

  /** The process ID, or undefined while the process is not running. */
  get pid(): number | undefined {
    return this.#identity?.pid;
  }

  /** Whether the process should be running. False after a requested stop. */
  get wanted(): boolean {
    return this.#wanted;
  }

  /** Whether the process is suspended by `pause`. */
  get paused(): boolean {
    return this.#pausedPid !== undefined && this.#pausedPid === this.pid;
  }

  /** Suspends (SIGSTOP) or resumes (SIGCONT) the process. Does nothing if it is not running. */
  pause(shouldPause: boolean): void {
    if (shouldPause === this.paused) return;
    const isRunning = this.signal(shouldPause ? 'SIGSTOP' : 'SIGCONT');
    if (!isRunning) return;

    if (!shouldPause) this.#child?.kill('SIGCONT'); // also resume the parent nsenter, which stops itself when its child stops
    this.#pausedPid = shouldPause ? this.pid : undefined;
  }

  /** @returns false when it is not running */
  signal(signal: NodeJS.Signals): boolean {
    return this.#identity !== undefined && signalProcess(this.#identity, signal);
  }

  start(): void {
    this.#wanted = true;
    if (this.#identity !== undefined || this.#pendingRestart !== undefined || this.#starting) return;
    try {
      this.#begin();
    } catch (err) {
      if (!isDiskFull(err)) throw err;
      this.#restartLater(0, { err });
    }
  }

  /** Sends SIGTERM, then SIGKILL after the grace period, and resolves once the process has exited. */
  async stop(): Promise<void> {
    const wasRunning = await this.requestExit('SIGTERM');
    if (!wasRunning) return;

    const cancel = this.#deps.clock.after(stopGraceMs, () => {
      this.#deps.log.warn({ process: this.spec.name, pid: this.pid }, 'process did not stop in time; sent SIGKILL');
      this.signal('SIGKILL');
    });
    await this.#exited;
    cancel();
  }

  /**
   * Sends a signal that makes the process exit, and does not restart it.
   * @returns false if it is not running
   */
  async requestExit(signal: NodeJS.Signals): Promise<boolean> {
    this.#wanted = false;
    this.#pendingRestart?.();
    this.#pendingRestart = undefined;

    await this.#started;
    if (this.#identity === undefined) return false;
    this.signal(signal);
    this.pause(false); // resume first, because a suspended process cannot handle the signal
    return true;
  }

  /**
   * Spawns the process immediately, or asynchronously once its host or sandbox exists.
   * @throws if its log or PID file cannot be opened
   */
  #begin(): void {
    const { hosts, sandboxes, clock } = this.#deps;
    if (hosts !== undefined) this.#trackStart(this.#enter(hosts, clock));
    else if (sandboxes !== undefined) this.#trackStart(this.#confine(sandboxes));
    else this.#spawnChild();
  }

  /** Lets `start` and `requestExit` see an asynchronous start, and retries it if it fails. */
  #trackStart(starting: Promise<void>): void {
    this.#starting = true;
    this.#started = starting
      .catch((err: unknown) => this.#restartLater(0, { err }))
      .finally(() => {
        this.#starting = false;
      });
  }

  async #confine(sandboxes: Sandboxes): Promise<void> {
    await this.#deps.beforeStart?.(() => this.#wanted);
    const sandbox = await sandboxes.open(this.spec);
    try {
      if (this.#wanted) this.#spawnChild(sandbox);
    } finally {
      void this.#exited.then(() => sandbox?.close());
    }
  }

  #spawnChild(sandbox?: Sandbox): void {
    const { pid } = this.#spawn(sandbox?.prefix ?? [], sandbox?.env);
    if (pid === undefined) return;
    if (this.#deps.sandboxes !== undefined) prioritize(this.spec, pid, this.#deps.log);
    this.#recordStart(identify(pid));
  }

  /** Spawns the process through nsenter, and polls for nsenter's child to get the real PID. */
  async #enter(hosts: HostAccess, clock: Clock): Promise<void> {
    const prefix = await hosts.enter(this.spec.host);
    if (!this.#wanted) return;

    const { pid } = this.#spawn(prefix);
    let ended = false;
    void this.#exited.then(() => {
      ended = true;
    });

    while (pid !== undefined && !ended && this.#identity === undefined) {
      this.#recordStart(childOf(pid));
      if (this.#identity === undefined) await sleep(clock, childPollMs);
    }
  }

  #spawn(prefix: readonly string[], env?: Sandbox['env']): ChildProcess {
    const { command, logFile, clock, pidFile, extraArgs = [] } = this.#deps;
    const { component, args, opensDoors } = this.spec;
    const [executable = '', ...leading] = [...prefix, ...withNodeFlags(command, component)];
    const output = logFile === undefined ? 'inherit' : openSync(logFile, 'a', 0o600);

    const startedMs = clock.monotonicMs();
    const channel = opensDoors === true ? (['ipc'] as const) : [];
    const child = spawn(executable, [...leading, component, ...args, ...extraArgs], {
      env: { ...mallocSettings, ...process.env, ...env },
      stdio: ['ignore', output, output, ...channel],
    });
    this.#child = child;
    if (typeof output === 'number') closeSync(output);
    if (opensDoors === true) openSocketsFor(child);

    this.#exited = new Promise((resolve) => {
      const onExit = (reason: object) => {
        this.#identity = undefined;
        rmSync(pidFile, { force: true });
        resolve();
        if (this.#wanted) this.#restartLater(clock.monotonicMs() - startedMs, reason);
      };
      child.once('error', (err) => onExit({ err }));
      child.once('exit', (code, signal) => onExit({ code, signal }));
    });
    return child;
  }

  #recordStart(identity: ProcessIdentity | undefined): void {
    if (identity === undefined) return;
    this.#identity = identity;
    writePidFile(this.#deps.pidFile, identity, this.#deps);
    this.#deps.log.info({ process: this.spec.name, pid: identity.pid }, 'started');
  }

  #restartLater(ranMs: number, reason: object): void {
    const { clock, random, log } = this.#deps;
    this.#failures = ranMs >= restartResetMs ? 1 : this.#failures + 1;
    const delayMs = backoffMs(this.#failures, restartBackoff, random);
    log.warn({ process: this.spec.name, ...reason, ranMs: Math.round(ranMs), delayMs: Math.round(delayMs) }, 'died, restarting');

    this.#pendingRestart = clock.after(delayMs, () => {
      this.#pendingRestart = undefined;
      this.restarts++;
      try {
        this.#begin();
      } catch (err) {
        // a deleted log or PID directory must not crash the supervisor
        this.#restartLater(0, { err });
      }
    });
  }
}
