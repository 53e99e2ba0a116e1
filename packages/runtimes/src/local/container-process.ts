import type { ContainerStatus } from '../runtime.js';
import {
  type ContainerRecord,
  type ExitRecord,
  exitFile,
  readJson,
  type StartedRecord,
  shimFile,
  writeJson,
} from './container-files.js';
import { pidsOfContainer } from './container-mark.js';
import { isAlive, type ProcessIdentity, signalQuietly } from './proc.js';

/** How a runtime starts its containers, and what their files are called. */
export interface Launcher {
  /** Starts the container's parent, which starts the container; the parent's files tell the rest. */
  spawn(dir: string, record: ContainerRecord): void;
  /** @returns undefined until the container's own process runs */
  readStarted(dir: string): StartedRecord | undefined;
  /** @returns undefined until it has ended */
  readExit(dir: string, record: ContainerRecord): ExitRecord | undefined;
  /** Whether the container has ended and only its last output is still on its way. */
  isEnding(dir: string): boolean;
}

/** A container as its files and /proc show it. Everything here can be found out again by a kubelet that has just started. */
export class ContainerProcess {
  readonly dir: string;
  readonly record: ContainerRecord;
  readonly #launcher: Launcher;
  #shim: ProcessIdentity | undefined;
  #started: StartedRecord | undefined;
  #exit: ExitRecord | undefined;

  constructor(dir: string, record: ContainerRecord, launcher: Launcher) {
    this.dir = dir;
    this.record = record;
    this.#launcher = launcher;
  }

  get state(): ContainerStatus['state'] {
    if (this.#exit !== undefined) return 'CONTAINER_EXITED';
    return this.#started === undefined ? 'CONTAINER_CREATED' : 'CONTAINER_RUNNING';
  }

  /** The container's main process, once started. */
  get process(): ProcessIdentity | undefined {
    return this.#started?.container;
  }

  get exit(): ExitRecord | undefined {
    return this.#exit;
  }

  /** Reads what changed on disk and in /proc; an ended container costs nothing. @returns whether the state changed */
  refresh(): boolean {
    if (this.#exit !== undefined) return false;
    const before = this.state;
    this.#shim ??= readJson<ProcessIdentity>(this.dir, shimFile);
    // Asked before the exit file is read: a shim that is gone has written it, if it ever will.
    const shimGone = this.#shim !== undefined && !isAlive(this.#shim);
    this.#started ??= this.#launcher.readStarted(this.dir);
    this.#exit = this.#launcher.readExit(this.dir, this.record);
    if (this.#exit === undefined && shimGone && !this.#launcher.isEnding(this.dir)) this.#lost();
    // Leftover processes hold the container's output open, which delays the report of its exit. On a terminal, the shim kills them.
    if (this.record.sharesPids && !this.record.tty && this.process !== undefined && !isAlive(this.process)) this.killAll();
    return this.state !== before;
  }

  spawnShim(): void {
    this.#launcher.spawn(this.dir, this.record);
  }

  /** @returns false when there is nothing to signal any more */
  signal(signal: NodeJS.Signals | number): boolean {
    const main = this.#started?.container;
    if (main === undefined || !isAlive(main)) return false;
    // The group gets the kill, the main process alone everything else: it is the one to hand a signal on, as pid 1 of a container is.
    return (signal === 'SIGKILL' && signalQuietly(-main.pid, signal)) || signalQuietly(main.pid, signal);
  }

  /** Kills everything of this container, also what left its process group, and the shim if it is stuck. */
  killAll(): void {
    if (this.signal('SIGKILL') && this.record.sharesPids === false) return; // the kernel kills the rest of the PID namespace
    for (const pid of pidsOfContainer(this.record.id, this.#shim?.pid)) signalQuietly(pid, 'SIGKILL');
  }

  /** The shim did not report in time: ends it, so that `refresh` records the loss. */
  killShim(): void {
    if (this.#shim !== undefined && isAlive(this.#shim)) signalQuietly(this.#shim.pid, 'SIGKILL');
  }

  /** Declares a container dead whose shim cannot tell any more. */
  declareExit(exit: ExitRecord): void {
    writeJson(this.dir, exitFile, exit);
    this.#exit = exit;
  }

  status(): ContainerStatus {
    const { id, sandboxId, podUid, name, attempt, createdAtMs, image, imageRef, logPath, specHash } = this.record;
    const exit = this.#exit;
    return {
      id,
      podSandboxId: sandboxId,
      podUid,
      name,
      attempt,
      createdAtMs,
      image,
      imageRef,
      logPath,
      specHash,
      state: this.state,
      startedAtMs: this.#started?.startedAtMs ?? exit?.startedAtMs,
      finishedAtMs: exit?.finishedAtMs,
      exitCode: exit?.exitCode,
      signal: exit?.signal,
      reason: exit?.reason,
      message: exit?.message,
    };
  }

  /** Without its shim nobody reads the container's output or waits for it: it goes too, and counts as killed. */
  #lost(): void {
    this.killAll();
    this.declareExit({
      exitCode: 137,
      signal: 9,
      reason: 'Error',
      message: 'the shim of the container was killed, and the container with it',
      startedAtMs: this.#started?.startedAtMs,
      finishedAtMs: Date.now(),
    });
  }
}
