import type { PodLogs } from '../../logs/pod-logs.js';
import type { SourcedVolume } from '../claims.js';
import type { PayloadContext } from '../payload.js';

export interface SetUpContext extends PayloadContext {
  /** Unique for each write of a volume's files. */
  readonly version: string;
  /** Whether this process may mount. Where it may not, a folder has to do. */
  readonly canMount: boolean;
  /** Where paths of the node lie that its user may not make in their place. */
  readonly hostFolder: string;
  /** The kubelet's own folder. */
  readonly rootDir: string;
  readonly logs: PodLogs;
  /** Containers of the pod may be using the volume. */
  readonly isRunning: boolean;
  /** Undefined if the pod has none, or this node cannot change ownership. */
  readonly fsGroup: number | undefined;
  /** Reports that a volume keeps its previous content. */
  refreshFailed(volume: string, error: unknown): void;
}

/** One kind of volume: how it gets its folder, and how the folder is taken away again. */
export interface VolumePlugin {
  /** As in Kubernetes' names of volume folders: `kubernetes.io~empty-dir`. */
  readonly name: string;
  handles(volume: SourcedVolume): boolean;
  /**
   * Creates or checks the volume. It is called before each start of a container that uses it.
   * @param dir the volume's own folder, which is there
   * @returns the path to give to containers @throws VolumeError
   */
  setUp(volume: SourcedVolume, dir: string, context: SetUpContext): Promise<string>;
  /** Whether the pod writes the volume's files, so that they are given to its `fsGroup` before it starts. */
  readonly ownedByPod: boolean;
  /** Whether its content comes from the API, so that `setUp` is also called periodically. */
  readonly isRefreshed?: boolean;
}
