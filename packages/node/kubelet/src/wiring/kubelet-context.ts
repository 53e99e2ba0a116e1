import type { Node, Persisted } from '@flotilla/api';
import type { EventRecorder } from '@flotilla/controller-kit';
import type { ContainerRuntime } from '@flotilla/runtimes';
import type { KubeletConfig } from '../config.js';
import type { KubeletDeps } from '../kubelet-deps.js';
import type { NodeHost } from '../node-host.js';
import type { PodSources } from '../pod-sources.js';
import type { PodWorkers } from '../pods/pod-workers.js';

/** What the kubelet's components share. Its functions must not be called until the kubelet has been constructed. */
export interface KubeletContext extends KubeletDeps {
  readonly config: KubeletConfig;
  readonly host: NodeHost;
  /** The runtime, with metrics and traces. */
  readonly runtime: ContainerRuntime;
  readonly recorder: EventRecorder;
  node(): Persisted<Node> | undefined;
  workers(): PodWorkers;
  sources(): PodSources;
  /** Reports the Node's status. */
  report(): Promise<void>;
}
