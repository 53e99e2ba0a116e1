import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import type { Cancel, Clock } from '@flotilla/base';
import { requireStdio } from '@flotilla/system';
import { helperProgram } from '../helper-program.ts';
import { dialerIdleMs, portForwardConnectTimeoutMs } from '../limits.ts';
import { RuntimeError } from '../runtime.ts';

const program = helperProgram('pod-dialer-program', import.meta.url);

export interface DialRequest {
  readonly id: number;
  readonly port: number;
  /** An IP address. Default: localhost. */
  readonly host?: string | undefined;
}

/** The helper's reply. It carries the connected socket unless `refused` is set. */
export interface DialResponse {
  readonly id: number;
  readonly refused?: string;
}

interface Waiting {
  resolve(socket: Socket): void;
  reject(error: Error): void;
}

/**
 * Opens connections from within a pod. A socket belongs to the network namespace of the process
 * that creates it, and Node.js cannot switch namespaces, so a helper in the pod's namespace
 * connects and passes the socket back. The helper is stopped after `dialerIdleMs` without requests.
 */
export class PodDialer {
  readonly #holderPid: number;
  readonly #clock: Clock;
  readonly #waiting = new Map<number, Waiting>();
  #child: ChildProcess | undefined;
  #lastId = 0;
  #cancelIdle: Cancel = () => {};

  /** @param holderPid a process in the pod's network namespace */
  constructor(holderPid: number, clock: Clock) {
    this.#holderPid = holderPid;
    this.#clock = clock;
  }

  /** @throws RuntimeError if the connection is refused or times out */
  async connect(port: number, host?: string): Promise<Socket> {
    this.#cancelIdle();
    this.#child ??= this.#start();
    const id = ++this.#lastId;
    const child = this.#child;
    let cancel: Cancel = () => {};
    try {
      return await new Promise<Socket>((resolve, reject) => {
        this.#waiting.set(id, { resolve, reject });
        cancel = this.#clock.after(portForwardConnectTimeoutMs, () =>
          reject(new RuntimeError(`connect ETIMEDOUT ${host ?? '127.0.0.1'}:${port}`)),
        );
        child.send({ id, port, host } satisfies DialRequest, (error) => error !== null && reject(error));
      });
    } finally {
      cancel();
      this.#waiting.delete(id);
      if (this.#waiting.size === 0) this.#cancelIdle = this.#clock.after(dialerIdleMs, () => this.close());
    }
  }

  /** Kills the helper, which would otherwise keep the pod's network namespace alive. */
  close(): void {
    this.#cancelIdle();
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
  }

  #start(): ChildProcess {
    const node = [process.execPath, '--max-old-space-size=32', '--max-semi-space-size=1', program];
    const child = requireStdio(
      spawn('nsenter', ['--target', String(this.#holderPid), '--net', '--', ...node], {
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
        cwd: '/',
        env: { PATH: process.env['PATH'] ?? '' },
      }),
    );
    child.on('message', ({ id, refused }: DialResponse, socket) => {
      const waiting = this.#waiting.get(id);
      if (socket instanceof Socket) {
        if (waiting === undefined) socket.destroy();
        socket.allowHalfOpen = true;
        waiting?.resolve(socket);
      } else waiting?.reject(new RuntimeError(refused ?? 'the pod closed the connection immediately'));
    });
    const leave = (problem: string) => {
      if (this.#child === child) this.#child = undefined;
      for (const { reject } of this.#waiting.values()) reject(new RuntimeError(problem));
    };
    child.once('error', (error) => leave(error.message));
    child.once('exit', () => leave('the network namespace of the pod no longer exists'));
    child.unref();
    child.channel?.unref();
    return child;
  }
}
