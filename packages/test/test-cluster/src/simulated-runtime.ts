import type { Container, Pod, Probe } from '@flotilla/api';
import { ScriptedRuntime } from '@flotilla/kubelet/fake-node';
import { systemClock, systemRandom } from '@flotilla/process';
import type { ContainerConfig, ContainerStatus, ExecResult } from '@flotilla/runtimes';
import type { PodFates } from './pod-fates.js';
import type { PodFate } from './types.js';

/** A probe that the simulated runtime passes if the test has set the container to be ready. */
const readinessProbe: Probe = { exec: { command: ['ready'] }, periodSeconds: 1, successThreshold: 1, failureThreshold: 1 };
const addressesPerNode = 253;

/**
 * A fake container runtime whose containers become ready, stay unready or exit as the test specifies with
 * `setPodFate`. It sets no timers.
 */
export class SimulatedRuntime extends ScriptedRuntime {
  readonly #fates: PodFates;
  /** The node's pods, by UID. */
  readonly #pods = new Map<string, Pod>();

  constructor(fates: PodFates) {
    super(systemClock, systemRandom);
    this.#fates = fates;
  }

  /**
   * Returns the pod that the kubelet is to run. Its own probes and hooks are removed, because they
   * would dial addresses at which nothing listens.
   */
  adapt(pod: Pod): Pod {
    this.#pods.set(pod.metadata.uid ?? '', pod);
    // match the `setPodFate` selectors again, because the pod's labels may have changed
    queueMicrotask(() => this.applyFates());
    const { containers, initContainers } = pod.spec;
    const spec = {
      ...pod.spec,
      containers: containers.map((container) => simulated(container, true)),
      ...(initContainers && { initContainers: initContainers.map((one) => simulated(one, one.restartPolicy === 'Always')) }),
    };
    return { ...pod, spec };
  }

  /** Terminates the running containers that the test has set to exit. */
  applyFates(): void {
    for (const container of this.state.containers.values()) {
      if (container.state !== 'CONTAINER_RUNNING') continue;
      const fate = this.#fateOf(container);
      if (typeof fate === 'object') this.exit(container.id, fate.exitCode);
    }
  }

  /** Creates the container without its command, which `ScriptedRuntime` could otherwise interpret as a simulation script. */
  override createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    return super.createContainer(sandboxId, { ...config, command: [] });
  }

  override async startContainer(id: string): Promise<void> {
    await super.startContainer(id);
    this.applyFates();
  }

  override async stopContainer(id: string): Promise<void> {
    this.exit(id, 0);
  }

  override execSync = async (id: string): Promise<ExecResult> => {
    const container = this.state.containers.get(id);
    const isReady = container !== undefined && this.#fateOf(container) === 'ready';
    return { stdout: isReady ? '' : 'the test made this container unready', stderr: '', exitCode: isReady ? 0 : 1 };
  };

  /** Allocates the next pod IP, skipping those of running pods. */
  protected override nextAddress(): string {
    const used = new Set([...this.state.sandboxes.values()].filter(({ state }) => state === 'SANDBOX_READY').map(({ ip }) => ip));
    for (let attempt = 0; attempt < addressesPerNode; attempt++) {
      const address = super.nextAddress();
      if (!used.has(address)) return address;
    }
    throw new Error("the node's pod CIDR has no free address");
  }

  #fateOf({ podUid, name }: ContainerStatus): PodFate {
    const pod = this.#pods.get(podUid);
    return pod === undefined ? 'ready' : this.#fates.of(pod, name);
  }
}

function simulated(container: Container, isProbed: boolean): Container {
  const { livenessProbe: _liveness, startupProbe: _startup, lifecycle: _lifecycle, ...rest } = container;
  return isProbed ? { ...rest, readinessProbe } : rest;
}
