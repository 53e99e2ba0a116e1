import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { defined } from '@flotilla/base';
import { flotillaBundle } from '@flotilla/testing';

/** A scheduler process: Flotilla's, or a given kube-scheduler binary. */
export class SchedulerProcess {
  readonly #child: ChildProcess;
  readonly #kill = () => void this.#child.kill('SIGKILL');
  /** Fails on an unexpected exit, since the benchmark would otherwise wait forever for bindings. */
  readonly #ended = (code: number | null) => {
    throw new Error(`${this.#child.spawnfile} exited unexpectedly with ${code}`);
  };

  /** @param peer the path of a kube-scheduler; undefined for Flotilla's scheduler */
  constructor(kubeconfig: string, peer: string | undefined) {
    const common = [`--kubeconfig=${kubeconfig}`, '--leader-elect=false'];
    // Raise kube-scheduler's client rate limit, which is 50 requests per second by default.
    const limits = ['--kube-api-qps=5000', '--kube-api-burst=5000', ...(peer === undefined ? [] : flagsOfOld(peer))];
    const ours = [flotillaBundle, 'scheduler', ...common, '--secure-port=0', '--log-level=warn'];
    const args = peer === undefined ? ours : [...common, ...limits, '--secure-port=0'];
    this.#child = spawn(peer ?? process.execPath, args, {
      stdio: ['ignore', 'ignore', peer === undefined ? 'inherit' : 'ignore'],
    });
    process.once('exit', this.#kill);
    this.#child.once('exit', this.#ended);
  }

  get pid(): number {
    return defined(this.#child.pid, 'it was started');
  }

  async stop(): Promise<void> {
    process.off('exit', this.#kill);
    this.#child.off('exit', this.#ended);
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const exited = once(this.#child, 'exit');
    this.#child.kill('SIGTERM');
    await exited;
  }
}

/**
 * Extra flags for a kube-scheduler before 1.23. They disable its insecure port, and PodDisruptionBudgets,
 * which the oldest versions list in a removed API version.
 */
function flagsOfOld(peer: string): readonly string[] {
  const minor = Number(/v1\.(\d+)/.exec(execFileSync(peer, ['--version'], { encoding: 'utf8' }))?.[1]);
  return minor < 23 ? ['--feature-gates=PodDisruptionBudget=false', '--port=0'] : [];
}
