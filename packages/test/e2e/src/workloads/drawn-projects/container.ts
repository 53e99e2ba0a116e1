import { closeSync, constants, existsSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { hasCode } from '@flotilla/base';
import { eventually } from '@flotilla/testing';

/** Only catches hangs. After a restart of the host, the containers of all projects start at the same time. */
export const hangMs = 240_000;
export const pollMs = 500;

const scan = { atMs: Number.NEGATIVE_INFINITY, byCommand: new Map<string, readonly string[]>() };
let requestCount = 0;

function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ESRCH')) return '';
    throw error;
  }
}

/** All projects share one scan of the processes. */
function processesWith(command: string): readonly string[] {
  if (performance.now() - scan.atMs > pollMs) {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    scan.byCommand = Map.groupBy(pids, commandOf);
    scan.atMs = performance.now();
  }
  return (scan.byCommand.get(command) ?? []).filter((pid) => commandOf(pid) === command);
}

/**
 * One run of a container with `agent.sh`. The test talks to it through `/proc`, which is the same under both engines, costs far
 * less than an `exec`, and runs each request with the user and the limits of the service's own process.
 */
export class Container {
  readonly #pid: string;

  private constructor(pid: string) {
    this.#pid = pid;
  }

  /** @returns undefined unless the service has exactly one container, and that takes requests */
  static find(project: string, service: string): Container | undefined {
    const [pid, other] = processesWith(`sh\0/agent\0${project}\0${service}\0`);
    if (pid === undefined || other !== undefined) return undefined;
    return existsSync(`/proc/${pid}/fd/3`) && existsSync(`/proc/${pid}/root/dev/shm/requests`) ? new Container(pid) : undefined;
  }

  /** Runs a line of shell, and returns its output. */
  async ask(line: string): Promise<string> {
    const response = `/proc/${this.#pid}/root/dev/shm/response-${this.#send(line)}`;
    await eventually(`a response to ${line}`, () => existsSync(response) || this.#hasExited(), hangMs, 100);
    return this.#hasExited() ? 'process\texited unasked\n' : readFileSync(response, 'utf8');
  }

  /** Runs a line of shell that ends the container's main process. */
  async end(line: string): Promise<void> {
    this.#send(line);
    await eventually(`the exit after ${line}`, () => this.#hasExited(), hangMs, 100);
  }

  #hasExited(): boolean {
    return commandOf(this.#pid) === '';
  }

  #send(line: string): number {
    const pipe = openSync(`/proc/${this.#pid}/root/dev/shm/requests`, constants.O_WRONLY | constants.O_NONBLOCK);
    writeSync(pipe, `${++requestCount} ${line}\n`);
    closeSync(pipe);
    return requestCount;
  }
}
