import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '@flotilla/base';
import { flotillaBundle } from '@flotilla/testing';
import type { Target } from '../../servers/target.js';
import { writeKubeconfig } from '../../servers/write-kubeconfig.js';
import { nodeName, podRange } from './objects.js';

/** Runs `flotilla proxy` in this process's network namespace. */
export class ProxyUnderTest {
  readonly #folder = mkdtempSync(join(tmpdir(), 'flotilla-network-'));
  #child: ChildProcess | undefined;

  constructor(target: Target) {
    writeKubeconfig(this.kubeconfig, target);
    process.once('exit', () => this.#child?.kill('SIGKILL'));
  }

  get kubeconfig(): string {
    return join(this.#folder, 'kubeconfig');
  }

  start(): void {
    const args = [`--kubeconfig=${this.kubeconfig}`, `--hostname-override=${nodeName}`, '--log-level=warn'];
    const flags = ['--proxy-mode=nftables', `--cluster-cidr=${podRange}`, '--service-cluster-ip-range=10.96.0.0/16'];
    this.#child = spawn(process.execPath, [flotillaBundle, 'proxy', ...args, ...flags], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  }

  async stop(): Promise<void> {
    const child = defined(this.#child, 'it was started');
    const exited = once(child, 'exit');
    child.kill('SIGTERM');
    await exited;
  }

  get rssBytes(): number {
    const status = readFileSync(`/proc/${this.#child?.pid}/status`, 'utf8');
    return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) * 1_024;
  }

  async wipe(): Promise<void> {
    if (this.#child?.exitCode === null) await this.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
