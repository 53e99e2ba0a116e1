import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { freePort } from '@flotilla/testing';

interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
  process: ChildProcess | undefined;
}

/**
 * A real etcd cluster of one or more members, on free loopback ports and in a temporary directory.
 */
export class RealEtcd {
  readonly #folder = mkdtempSync(join(tmpdir(), 'flotilla-etcd-'));
  readonly #members: readonly Member[];

  private constructor(members: readonly Member[]) {
    this.#members = members;
  }

  static async start(size = 1): Promise<RealEtcd> {
    const ports = await Promise.all(Array.from({ length: 2 * size }, freePort));
    const url = (index: number) => `http://127.0.0.1:${ports[index]}`;
    const members = Array.from({ length: size }, (_, i) => ({
      name: `m${i}`,
      client: url(2 * i),
      peer: url(2 * i + 1),
      process: undefined,
    }));
    const etcd = new RealEtcd(members);
    await Promise.all(members.map((_, i) => etcd.startMember(i)));
    return etcd;
  }

  get endpoints(): readonly string[] {
    return this.#members.map(({ client }) => client);
  }

  /** Starts or restarts a member, and resolves when it is healthy. */
  async startMember(index: number): Promise<void> {
    const member = this.#members[index]!;
    const { name, client, peer } = member;
    const cluster = this.#members.map((other) => `${other.name}=${other.peer}`).join(',');
    // A single member waits for up to an election timeout at startup, and cannot lose an election.
    const timing = this.#members.length === 1 ? ['--heartbeat-interval=10', '--election-timeout=100'] : [];
    member.process = spawn('etcd', [
      ...['--name', name, '--data-dir', join(this.#folder, name)],
      ...['--listen-client-urls', client, '--advertise-client-urls', client],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer, '--initial-cluster', cluster],
      ...timing,
    ]);
    await serving(member.process, client);
  }

  /** Kills a member with SIGKILL. */
  async kill(index: number): Promise<void> {
    const member = this.#members[index]!;
    const { process } = member;
    if (process === undefined) return;
    member.process = undefined;
    const closed = once(process, 'close');
    process.kill('SIGKILL');
    await closed;
  }

  async close(): Promise<void> {
    for (const index of this.#members.keys()) await this.kill(index);
    rmSync(this.#folder, { recursive: true });
  }
}

/** Resolves when a leader is known. */
async function serving(process: ChildProcess, url: string): Promise<void> {
  let log = '';
  process.stderr?.on('data', (chunk) => {
    log = (log + String(chunk)).slice(-4_000);
  });
  for (;;) {
    if (process.exitCode !== null) throw new Error(`etcd ended: ${log}`);
    const health = await fetch(`${url}/health`).then(
      (response) => response.ok,
      () => false,
    );
    if (health) return;
    await setTimeout(20);
  }
}
