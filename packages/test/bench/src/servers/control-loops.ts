import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { flotillaBundle } from '@flotilla/testing';

/** Paths of the stock binaries; Flotilla's component is used for each one that is omitted. */
export interface Programs {
  readonly controllerManager?: string;
  readonly scheduler?: string;
}

interface Files {
  readonly kubeconfig: string;
  readonly folder: string;
  readonly serviceAccountKey: string;
  readonly authority: string;
}

/** One controller manager process and one scheduler process, without standbys. */
export class ControlLoops {
  readonly #children: readonly ChildProcess[];
  readonly #kill = () => {
    for (const child of this.#children) child.kill('SIGKILL');
  };

  /**
   * Starts the controller manager and the scheduler.
   * @param settings `comparison` turns leader election off and shortens the HorizontalPodAutoscaler sync
   * period
   */
  constructor({ controllerManager, scheduler }: Programs, files: Files, settings: 'comparison' | 'production' = 'comparison') {
    const { kubeconfig, folder, serviceAccountKey, authority } = files;
    const common = [`--kubeconfig=${kubeconfig}`, `--leader-elect=${settings === 'production'}`];
    const managing = [
      ...['--controllers=*', ...(settings === 'comparison' ? ['--horizontal-pod-autoscaler-sync-period=2s'] : [])],
      ...[`--service-account-private-key-file=${serviceAccountKey}`, `--root-ca-file=${authority}`],
    ];
    const start = (name: string, path: string | undefined, more: readonly string[]) => {
      const log = openSync(join(folder, `${name}.log`), 'a');
      const ours = [flotillaBundle, name, '--secure-port=0', '--log-level=info'];
      const theirs = ['--secure-port=0', '--kube-api-qps=100000', '--kube-api-burst=100000'];
      const args = [...(path === undefined ? ours : theirs), ...common, ...more];
      const child = spawn(path ?? process.execPath, args, { stdio: ['ignore', log, log] });
      closeSync(log);
      return child;
    };
    this.#children = [start('controller-manager', controllerManager, managing), start('scheduler', scheduler, [])];
    process.once('exit', this.#kill);
  }

  get pids(): readonly number[] {
    return this.#children.flatMap(({ pid }) => pid ?? []);
  }

  /** @throws Error if the controller manager or the scheduler has exited */
  check(): void {
    for (const { exitCode, spawnargs } of this.#children)
      if (exitCode !== null) throw new Error(`${spawnargs.join(' ')} exited with ${exitCode}`);
  }

  async stop(): Promise<void> {
    process.off('exit', this.#kill);
    const running = this.#children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    const exited = running.map((child) => once(child, 'exit'));
    this.#kill();
    await Promise.all(exited);
  }
}
