import { existsSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Container, Pod } from '@flotilla/api';
import { type Clock, errorMessage } from '@flotilla/base';
import type { EnvEntry, Mount } from '@flotilla/runtimes';
import { removeTree, unmountBelow } from '@flotilla/runtimes';
import type { PodLogs } from '../logs/pod-logs.js';
import type { EventSink } from '../pod-model/event-sink.js';
import { podUid } from '../pod-model/pod-state.js';
import type { NodeFeatures } from '../pod-model/unsupported-fields.js';
import type { ClaimedVolumes, SourcedVolume } from './claims.js';
import { containerMounts, isReadOnly } from './container-mounts.js';
import type { CsiVolumes } from './csi/csi-volumes.js';
import { applyFsGroup } from './ownership.js';
import { type PayloadContext, VolumeError, VolumePending } from './payload.js';
import { volumePlugins } from './plugins/index.js';
import type { SetUpContext } from './plugins/plugin.js';
import { releaseSubPaths } from './sub-path.js';

export { VolumeError, VolumePending } from './payload.js';

export interface VolumeManagerOptions {
  /** `<root-dir>/pods`: one folder per pod, as in Kubernetes (`<uid>/volumes/kubernetes.io~configmap/<name>`). */
  readonly podsDir: string;
  readonly logs: PodLogs;
  readonly events: EventSink;
  readonly clock: Clock;
  readonly claims: Pick<ClaimedVolumes, 'sourceOf' | 'known' | 'forget'>;
  readonly csi: Pick<CsiVolumes, 'setUp' | 'tearDown'>;
  readonly context: Pick<PayloadContext, 'hostIp' | 'config' | 'token'>;
  /** Whether this process may mount, and give files to other users. */
  readonly canMount: boolean;
  /** Where `hostPath`s lie that the node's user may not make in their place. */
  readonly hostFolder: string;
  /** The kubelet's own folder. */
  readonly rootDir: string;
  nodeAllocatable(): Readonly<Record<string, string>>;
  forgetTokens(pod: Pod): void;
}

/** Sets up pods' volumes and takes them down again. */
export class VolumeManager {
  readonly #options: VolumeManagerOptions;
  /** Volumes that belong to their pod's group already: walking through all files is done once. */
  readonly #given = new Set<string>();

  constructor(options: VolumeManagerOptions) {
    this.#options = options;
  }

  /** Sets up or refreshes all volumes that containers use. @returns the folder (or file) of each, by the volume's name @throws VolumeError */
  async prepare(pod: Pod, { isRunning = false } = {}): Promise<ReadonlyMap<string, string>> {
    const used = usedVolumes(pod.spec);
    const volumes = (pod.spec.volumes ?? []).filter(({ name }) => used.has(name));
    const { claims, context, canMount, hostFolder, rootDir, clock, logs, events, nodeAllocatable } = this.#options;
    const version = new Date(clock.wallMs()).toISOString().replace(/[-:.TZ]/g, '_');
    const node = { nodeAllocatable: nodeAllocatable(), canMount, hostFolder, rootDir, logs };
    const group = pod.spec.securityContext?.fsGroup;
    const fsGroup = canMount && group !== undefined ? Number(group) : undefined;
    const failure = (name: string, error: unknown) => `MountVolume.SetUp failed for volume "${name}" : ${errorMessage(error)}`;
    const refreshFailed = (name: string, error: unknown) => events.record(pod, 'Warning', 'FailedMount', failure(name, error));
    const setUp: SetUpContext = { ...context, ...node, pod, podIp: '', version, isRunning, fsGroup, refreshFailed };
    const paths = new Map<string, string>();
    for (const volume of volumes) {
      try {
        paths.set(volume.name, await this.#prepareOne(await claims.sourceOf(pod, volume), setUp));
      } catch (error) {
        if (error instanceof VolumePending) throw error;
        throw new VolumeError(failure(volume.name, error));
      }
    }
    return paths;
  }

  /**
   * What a container sees of the volumes, and where.
   * @param env the container's variables, for `subPathExpr`
   * @throws VolumeError
   */
  mounts(
    pod: Pod,
    container: Container,
    volumes: ReadonlyMap<string, string>,
    env: readonly EnvEntry[],
    features: NodeFeatures = {},
  ): Promise<Mount[]> {
    const volumeOf = (name: string) => {
      const [path, volume] = [volumes.get(name), pod.spec.volumes?.find((one) => one.name === name)];
      if (path === undefined || volume === undefined)
        throw new VolumeError(`volume "${name}" of container "${container.name}" does not exist in pod ${pod.metadata.name}`);
      return { path, source: this.#options.claims.known(pod, volume) };
    };
    return containerMounts(container, volumeOf, env, features, this.#options.canMount ? this.podDir(pod) : undefined);
  }

  /** Has a directory per container. */
  logDir(pod: Pod): string {
    return this.#options.logs.dirOf(pod);
  }

  /** The UIDs of all pods that have a directory. */
  async podUids(): Promise<readonly string[]> {
    const { podsDir } = this.#options;
    return existsSync(podsDir) ? readdir(podsDir) : [];
  }

  podDir(pod: Pod): string {
    return join(this.#options.podsDir, podUid(pod));
  }

  /** Gives back what other nodes may want, once nothing of the pod runs any more: the pod itself may stay. Idempotent. */
  async release(pod: Pod): Promise<void> {
    await this.#reportingFailure(pod, releaseSubPaths(this.podDir(pod))); // they keep their volumes busy
    await this.#reportingFailure(pod, this.#options.csi.tearDown(this.podDir(pod)));
  }

  /** Kubernetes only logs this, and the pod stays Terminating without a visible reason. */
  async #reportingFailure(pod: Pod, unmounting: Promise<void>): Promise<void> {
    try {
      await unmounting;
    } catch (error) {
      this.#options.events.record(pod, 'Warning', 'FailedUnmount', errorMessage(error));
      throw error;
    }
  }

  /** Removes the pod's volumes and logs. @throws Error when something is still mounted there: nothing is deleted below a mount */
  async remove(pod: Pod): Promise<void> {
    const dir = this.podDir(pod);
    this.#options.claims.forget(pod);
    this.#options.forgetTokens(pod);
    await this.release(pod);
    if (this.#options.canMount) await this.#reportingFailure(pod, unmountBelow(dir));
    for (const given of this.#given) if (given.startsWith(dir)) this.#given.delete(given);
    await this.#options.logs.remove(pod);
    await removeTree(dir);
  }

  async #prepareOne(volume: SourcedVolume, context: SetUpContext): Promise<string> {
    if (volume.csi !== undefined || volume.persistent !== undefined)
      return this.#options.csi.setUp(volume, this.podDir(context.pod), context);
    const plugin = volumePlugins.find((one) => one.handles(volume));
    if (plugin === undefined) {
      const kind = Object.keys(volume).find((key) => key !== 'name');
      throw new VolumeError(`volumes of type ${kind} are not supported`);
    }
    const dir = join(this.podDir(context.pod), 'volumes', `kubernetes.io~${plugin.name}`, volume.name);
    const isNew = (await mkdir(dir, { recursive: true, mode: 0o755 })) !== undefined;
    const path = await plugin.setUp(volume, dir, context);
    const { fsGroup, isRunning, pod } = context;
    // Never under a running program: PostgreSQL and SSH, for example, depend on the modes that they have set.
    const isDue = (isNew || !isRunning) && !this.#given.has(dir);
    if (fsGroup !== undefined && isDue && plugin.ownedByPod && volume.isBlock !== true && !isReadOnly(volume)) {
      await applyFsGroup(path, fsGroup, { policy: pod.spec.securityContext?.fsGroupChangePolicy });
      this.#given.add(dir);
    }
    return path;
  }
}

/** By their names. What no container asks for is not set up, and keeps no pod from running. */
function usedVolumes({ containers, initContainers = [], ephemeralContainers = [] }: Pod['spec']): ReadonlySet<string> {
  const all = [...containers, ...initContainers, ...ephemeralContainers];
  return new Set(
    all.flatMap(({ volumeMounts = [], volumeDevices = [] }) => [...volumeMounts, ...volumeDevices]).map(({ name }) => name),
  );
}
