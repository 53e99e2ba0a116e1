import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Clock, ConfigError, sleep } from '@flotilla/base';
import { checkoutRoot, isAlive, type ProcessIdentity, parseIdentity, signalProcess } from '@flotilla/cluster';
import { isRoot, unshareFlags } from '../system/unshare-flags.js';
import type { HostNetworks } from './host-networks.js';

const script = join(checkoutRoot, 'packages', 'supervisor', 'launch', 'hosts.sh');
const pollMs = 5;
const goneMsMax = 10_000;

/**
 * The hosts of a laptop cluster: one set of namespaces for all (users, mounts, processes), and in it a network for each host. They live as
 * long as the process that made them, whoever else comes and goes.
 */
export class Namespaces {
  /** Holds nothing that outlives the namespaces. */
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The process that holds them, as it is seen from outside; undefined when they are gone. */
  get holder(): ProcessIdentity | undefined {
    const identity = parseIdentity(readText(join(this.#folder, 'init')));
    return identity !== undefined && isAlive(identity) ? identity : undefined;
  }

  /** Makes them, unless they are there. @throws ConfigError with what the system refused */
  async make({ bridge, hosts }: HostNetworks, clock: Clock): Promise<void> {
    if (this.holder !== undefined) return;
    rmSync(this.#folder, { recursive: true, force: true });
    mkdirSync(join(this.#folder, 'hosts'), { recursive: true, mode: 0o700 });
    writeFileSync(join(this.#folder, 'bridge'), `${bridge.join('\n')}\n`);
    for (const [name, commands] of hosts) writeFileSync(join(this.#folder, 'hosts', name), `${commands.join('\n')}\n`);
    const child = spawn('unshare', [...unshareFlags(), '/bin/sh', script, this.#folder], {
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let problem = '';
    let ended = false;
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      problem += text;
    });
    child.once('error', (error) => {
      problem = error.message;
      ended = true;
    });
    child.once('close', () => {
      ended = true;
    });
    while (this.holder === undefined) {
      if (ended) throw new ConfigError(`failed to create the cluster's namespaces: ${problem.trim()}; run "flotilla doctor"`);
      await sleep(clock, pollMs);
    }
    child.stderr.destroy();
    child.unref();
    child.kill('SIGKILL'); // it only waits for the holder, whom nobody has to wait for
  }

  /** The words before a command that make it run on a host, or between them. @throws ConfigError when there are no hosts */
  enter(host: string | undefined): readonly string[] {
    const { holder } = this;
    if (holder === undefined)
      throw new ConfigError(`the cluster's namespaces no longer exist; run "flotilla down", then "flotilla up"`);
    return [
      'nsenter',
      `--target=${holder.pid}`,
      ...(isRoot() ? [] : ['--user', '--preserve-credentials']),
      '--mount',
      '--pid',
      '--ipc',
      host === undefined ? '--net' : `--net=/proc/${holder.pid}/root${join(this.#folder, 'networks', host)}`,
      '--',
    ];
  }

  /** Ends everything that runs in them, at once, and resolves when all is gone. */
  async end(clock: Clock): Promise<void> {
    const { holder } = this;
    if (holder !== undefined) signalProcess(holder, 'SIGKILL');
    const deadlineMs = clock.monotonicMs() + goneMsMax;
    while (holder !== undefined && isAlive(holder) && clock.monotonicMs() < deadlineMs) await sleep(clock, pollMs);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
