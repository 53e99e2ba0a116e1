import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { backoffMs, type Cancel, type Clock, type Logger, type Random, sleep } from '@flotilla/base';
import { childOf, identify, type ProcessIdentity, type ProcessSpec, signalProcess } from '@flotilla/cluster';
import { childPollMs, restartBackoff, restartResetMs, stopGraceMs } from '../limits.js';
import { collectingEarly, thriftyAllocator } from './memory-settings.js';
import { openDoorsFor } from './socket-opener.js';

export interface ManagedProcessDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** What runs: node, the flotilla executable and what comes before the component's name. */
  readonly command: readonly [executable: string, ...args: string[]];
  /** Makes the command run on its host, where hosts are made of namespaces. */
  readonly hosts: HostEntrance | undefined;
  /** Where its output goes; undefined: to the supervisor's own output. */
  readonly logFile: string | undefined;
  readonly pidFile: string;
}

/** How processes get into hosts. */
export interface HostEntrance {
  /** Makes the hosts if they are gone. @returns the words before a command; its process is then a child of what is started */
  enter(host: string): Promise<readonly string[]>;
  /** Hosts that can be cut off from the others. */
  readonly separable?: readonly string[];
  /** Joins a host to the others, or cuts it off. @throws Error */
  connect?(host: string, connected: boolean): Promise<void>;
  /** Makes what a host sends and receives slow, or quick again. @throws Error */
  slowDown?(host: string, slow: boolean): Promise<void>;
}

/** One process, kept running as systemd's `Restart=always` would. */
export class ManagedProcess {
  readonly spec: ProcessSpec;
  /** How often it was started again after it died; asked-for stops and starts do not count. */
  restarts = 0;
  readonly #deps: ManagedProcessDeps;
  #wanted = false;
  #pausedPid: number | undefined;
  /** The process itself, or what entered its host with it. */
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

  /** undefined: not running now. */
  get pid(): number | undefined {
    return this.#identity?.pid;
  }

  /** False: somebody stopped it, and it stays so. */
  get wanted(): boolean {
    return this.#wanted;
  }

  /** Whether it was told to stand still. */
  get paused(): boolean {
    return this.#pausedPid !== undefined && this.#pausedPid === this.pid;
  }

  /** Makes it stand still, or go on. What is not running cannot. */
  pause(still: boolean): void {
    if (still === this.paused || !this.signal(still ? 'SIGSTOP' : 'SIGCONT')) return;
    if (!still) this.#child?.kill('SIGCONT'); // nsenter, which waits for it, has stopped as well
    this.#pausedPid = still ? this.pid : undefined;
  }

  /** @returns false when it is not running */
  signal(signal: NodeJS.Signals): boolean {
    return this.#identity !== undefined && signalProcess(this.#identity, signal);
  }

  start(): void {
    this.#wanted = true;
    if (this.#identity === undefined && this.#pendingRestart === undefined && !this.#starting) this.#begin();
  }

  /** Sends SIGTERM, then SIGKILL after the grace period, and resolves once the process has exited. */
  async stop(): Promise<void> {
    if (!(await this.requestExit('SIGTERM'))) return;
    const cancel = this.#deps.clock.after(stopGraceMs, () => {
      this.#deps.log.warn({ process: this.spec.name, pid: this.pid }, 'process did not stop in time; sent SIGKILL');
      this.signal('SIGKILL');
    });
    await this.#exited;
    cancel();
  }

  /** Sends a signal that makes the process exit, and does not restart it. @returns false if it is not running */
  async requestExit(signal: NodeJS.Signals): Promise<boolean> {
    this.#wanted = false;
    this.#pendingRestart?.();
    this.#pendingRestart = undefined;
    await this.#started;
    if (this.#identity === undefined) return false;
    this.signal(signal);
    this.pause(false); // a paused process handles no signal
    return true;
  }

  /** At once, or after the hosts were made. @throws when files of this process cannot be opened */
  #begin(): void {
    const { hosts, clock } = this.#deps;
    if (hosts === undefined) {
      const child = this.#spawn([]);
      if (child.pid !== undefined) this.#seen(identify(child.pid));
      return;
    }
    this.#starting = true;
    this.#started = this.#enter(hosts, clock)
      .catch((err: unknown) => this.#restartLater(0, { err }))
      .finally(() => {
        this.#starting = false;
      });
  }

  /** What enters a host has the process itself as its child. */
  async #enter(hosts: HostEntrance, clock: Clock): Promise<void> {
    const entrance = await hosts.enter(this.spec.host);
    if (!this.#wanted) return;
    const { pid } = this.#spawn(entrance);
    let ended = false;
    void this.#exited.then(() => {
      ended = true;
    });
    while (pid !== undefined && !ended && this.#identity === undefined) {
      this.#seen(childOf(pid));
      if (this.#identity === undefined) await sleep(clock, childPollMs);
    }
  }

  #spawn(entrance: readonly string[]): ChildProcess {
    const { command, logFile, clock, pidFile } = this.#deps;
    const { component, args, opensDoors } = this.spec;
    const [executable = '', ...leading] = [
      ...entrance,
      ...(busyComponents.includes(component) ? command : collectingEarly(command)),
    ];
    const output = logFile === undefined ? 'inherit' : openSync(logFile, 'a', 0o600);
    const startedMs = clock.monotonicMs();
    const channel = opensDoors === true ? (['ipc'] as const) : [];
    const child = spawn(executable, [...leading, component, ...args], {
      env: { ...thriftyAllocator, ...process.env },
      stdio: ['ignore', output, output, ...channel],
    });
    this.#child = child;
    if (typeof output === 'number') closeSync(output);
    if (opensDoors === true) openDoorsFor(child);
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

  #seen(identity: ProcessIdentity | undefined): void {
    if (identity === undefined) return;
    this.#identity = identity;
    writeFileSync(this.#deps.pidFile, JSON.stringify(identity));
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
        this.#restartLater(0, { err }); // somebody deleted the folders of logs or pids: no reason to leave the others alone
      }
    });
  }
}

/** What carries the load of a cluster takes the memory that makes it fast. */
const busyComponents: readonly string[] = ['store', 'apiserver'];
