import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Container, Pod, Volume } from '@flotilla/api';
import { type Clock, errorMessage } from '@flotilla/base';
import type { EnvEntry, Mount } from '@flotilla/runtimes';
import { removeTree, unmountBelow, volumeAccess } from '@flotilla/runtimes';
import { pathExists } from '@flotilla/system';
import { KeyedLock } from '../keyed-lock.ts';
import type { PodLogs } from '../logs/pod-logs.ts';
import type { EventSink } from '../pod-model/event-sink.ts';
import { containersOf, podUid } from '../pod-model/pod-state.ts';
import type { NodeFeatures } from '../pod-model/unsupported-fields.ts';
import { exposeToBackupAgents } from './agent-paths.ts';
import { type ClaimedVolumes, type SourcedVolume, UnknownNodeError } from './claims.ts';
import type { MountedFiles } from './compose/mounted-files.ts';
import { containerMounts, isReadOnly } from './container-mounts.ts';
import type { CsiVolumes } from './csi/csi-volumes.ts';
import { targetPathOf } from './csi/volume-data.ts';
import type { HostPaths } from './host-paths.ts';
import { makeMountPoint } from './mount-point.ts';
import type { VolumeOperations } from './operation-metrics.ts';
import { type PayloadContext, VolumeError, VolumeMapError, VolumePending } from './payload.ts';
import { pluginDir, volumePlugins } from './plugins/index.ts';
import { nfs } from './plugins/nfs.ts';
import type { SetUpContext } from './plugins/plugin.ts';
import { StepError, setUpFailure } from './set-up-failure.ts';
import { releaseSubPaths } from './sub-path.ts';
import { VolumeHealth } from './volume-health.ts';

export { VolumeError, VolumePending } from './payload.ts';

export interface VolumeManagerOptions {
  /** `<root-dir>/pods`, with Kubernetes' layout: `<uid>/volumes/kubernetes.io~configmap/<name>`. */
  readonly podsDir: string;
  readonly logs: PodLogs;
  readonly events: EventSink;
  readonly clock: Clock;
  readonly claims: Pick<ClaimedVolumes, 'sourceOf' | 'checkNodeAffinity' | 'checkRestored' | 'known' | 'forget'>;
  readonly mountedFiles?: Pick<MountedFiles, 'prepare' | 'find' | 'reject' | 'refresh' | 'release'>;
  readonly csi: Pick<CsiVolumes, 'setUp' | 'tearDown'>;
  readonly context: Pick<PayloadContext, 'hostIp' | 'config' | 'token'>;
  /** The source of ConfigMaps and Secrets for `refresh`. Without it, they are read from `context` each time. */
  readonly watched?: PayloadContext['config'];
  /** Whether this process may mount and change file ownership. */
  readonly canMount: boolean;
  readonly hostPaths: HostPaths;
  readonly operations?: VolumeOperations;
  nodeAllocatable(): Readonly<Record<string, string>>;
  forgetTokens(pod: Pod): void;
}

interface PrepareOptions {
  /** True if the pod has a sandbox, so containers may be using its volumes. */
  readonly isRunning?: boolean;
  /** The containers whose volumes are needed; all by default. */
  readonly containers?: readonly Container[];
  /** Abandons the mounting of a share. */
  readonly signal?: AbortSignal;
}

/** Sets up and tears down pods' volumes. */
export class VolumeManager {
  readonly #options: VolumeManagerOptions;
  /**
   * Maps each pod volume directory that has an `fsGroup` to the volume's source, so that ownership is changed
   * recursively only for the first pod that uses a source.
   */
  readonly #given = new Map<string, string>();
  readonly #lock = new KeyedLock();
  readonly #fingerprints = new Map<string, string>();
  readonly #health: VolumeHealth;

  constructor(options: VolumeManagerOptions) {
    this.#options = options;
    this.#health = new VolumeHealth(options.events);
  }

  /**
   * Sets up the volumes that containers use, concurrently.
   *
   * @returns the directory or file of each, by the volume's name
   * @throws VolumeError
   */
  async prepare(pod: Pod, { isRunning = false, containers, signal }: PrepareOptions = {}): Promise<ReadonlyMap<string, string>> {
    const context = { ...this.#setUpContext(pod, isRunning), signal };
    const outcomes = await Promise.all(usedVolumes(pod, containers).map((volume) => this.#trySetUp(volume, context)));
    const unready = outcomes.filter(({ path }) => path === undefined);
    const failed = unready.filter(({ error }) => !(error instanceof VolumePending));
    if (failed.length > 0) {
      const message = failed.map(({ source, error }) => setUpFailure(source, error)).join('; ');
      throw failed.every(({ source }) => source.isBlock) ? new VolumeMapError(message) : new VolumeError(message);
    }
    if (unready.length > 0) throw unready[0]?.error;
    for (const { source } of isRunning ? [] : outcomes.filter((one) => one.source.isBlock)) {
      const message = `MapVolume.MapPodDevice succeeded for volume "${source.persistentVolumeName}"`;
      this.#options.events.record(pod, 'Normal', 'SuccessfulMountVolume', message);
    }
    return new Map(outcomes.map(({ source, path = '' }) => [source.name, path]));
  }

  async #trySetUp(volume: Volume, context: SetUpContext): Promise<{ source: SourcedVolume; path?: string; error?: unknown }> {
    const { pod, isRunning } = context;
    let source: SourcedVolume = volume;
    try {
      source = await this.#options.claims.sourceOf(pod, volume);
      // A pod that has already run on this node must restart after a reboot, even if the node's labels have changed.
      const isFirstStart = !isRunning && pod.status?.phase !== 'Running';
      if (isFirstStart) this.#check(pod, source);
      // Two uses of one disk must not format it together, and one `hostPath` may create the directory of the next.
      // Each pod mounts an NFS export for itself, and must not wait for the attempts of the others.
      const sharedKey = source.nfs === undefined ? source.persistentVolumeName : undefined;
      const key = sharedKey ?? `${podUid(pod)}/${source.hostPath === undefined ? source.name : ''}`;
      const ready = await this.#lock.run(key, async () => {
        const path = await this.#health.observe(pod, volume.name, async () => {
          const prepared = await this.#prepareMeasured(source, context);
          // A container whose mount hangs would occupy one of the node's few concurrent starts.
          if (this.#storagePath(pod, source) !== undefined) await probeMounts(pod, volume.name, prepared);
          return prepared;
        });
        if (isFirstStart) await this.#options.claims.checkRestored(pod, source, path);
        await this.#expose(pod, source, path);
        return path;
      });
      await this.#options.mountedFiles?.prepare(pod, source, ready, context.signal);
      return { source, path: ready };
    } catch (error) {
      return { source, error };
    }
  }

  #check(pod: Pod, volume: SourcedVolume): void {
    try {
      this.#options.claims.checkNodeAffinity(volume);
    } catch (error) {
      if (!(error instanceof UnknownNodeError)) this.#options.mountedFiles?.reject(pod, volume);
      throw new StepError('affinity', error);
    }
    if (volume.mountOptions?.length) this.#checkMountOptions(pod, volume);
  }

  #checkMountOptions(pod: Pod, { persistentVolumeName, local, hostPath }: SourcedVolume): void {
    const { canMount, events } = this.#options;
    const warn = (why: string) => events.record(pod, 'Warning', 'FieldNotApplied', `PV ${persistentVolumeName}: ${why}`);
    if (local !== undefined && !canMount)
      warn('mount options are ignored, because this node lacks the privilege to mount; use a node that runs as root');
    if (hostPath !== undefined)
      throw new StepError('options', 'mount options are not supported for this volume type; remove them, or use a local volume');
  }

  /**
   * Updates a running pod's ConfigMap, Secret, downward API, projected and CSI volumes, and checks that its shares respond. A failure gets an
   * event and affects no other volume.
   */
  async refresh(pod: Pod): Promise<void> {
    const config = this.#options.watched ?? this.#options.context.config;
    const context = { ...this.#setUpContext(pod, true), config };
    await this.#options.mountedFiles?.refresh(pod);
    for (const volume of usedVolumes(pod)) {
      try {
        const source = await this.#options.claims.sourceOf(pod, volume);
        const storage = this.#storagePath(pod, source);
        if (storage !== undefined) void this.#health.check(pod, volume.name, storage);
        if (isCsi(source) || volumePlugins.some((plugin) => plugin.isRefreshed === true && plugin.handles(source)))
          await this.#prepareOne(source, context);
        // Also count the volumes that an earlier kubelet has set up.
        this.#options.operations?.record(podUid(pod), volume.name, { plugin: pluginName(source), isMounted: true });
      } catch (error) {
        if (!(error instanceof VolumePending)) context.refreshFailed(volume.name, error);
      }
    }
  }

  /** Where a volume that may have storage of its own is found. Undefined for the types that the kubelet stores itself. */
  #storagePath(pod: Pod, volume: SourcedVolume): string | undefined {
    if (isCsi(volume)) return targetPathOf(this.podDir(pod), volume.persistent?.name ?? volume.name);
    if (volume.nfs !== undefined) return join(pluginDir(this.podDir(pod), nfs), volume.name);
    const path = (volume.hostPath ?? volume.local)?.path;
    return path === undefined ? undefined : this.#options.hostPaths.actualPath(path);
  }

  /**
   * Returns a container's volume mounts and devices.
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
      const path = volumes.get(name);
      const volume = pod.spec.volumes?.find((one) => one.name === name);
      if (path === undefined || volume === undefined)
        throw new VolumeError(`volume "${name}" of container "${container.name}" does not exist in pod ${pod.metadata.name}`);
      const source = this.#options.claims.known(pod, volume);
      const mounted = this.#options.mountedFiles?.find(pod, name);
      if (mounted !== undefined) return { ...mounted, source };
      const mountsBelow = async (mount: Mount) =>
        source.hostPath === undefined ? [] : this.#options.hostPaths.mountsBelow(source.hostPath.path, mount);
      return { path, source, mountsBelow };
    };
    return containerMounts(container, volumeOf, env, features, this.#options.canMount ? this.podDir(pod) : undefined);
  }

  /** The supplemental groups that the pod's prepared PersistentVolumes ask for. */
  groupsOf(pod: Pod): readonly number[] {
    return (pod.spec.volumes ?? []).flatMap((volume) => this.#options.claims.known(pod, volume).gid ?? []);
  }

  /** The pod's log directory, with one subdirectory per container. */
  logDir(pod: Pod): string {
    return this.#options.logs.dirOf(pod);
  }

  /** The UIDs of all pods that have a directory. */
  async podUids(): Promise<readonly string[]> {
    const { podsDir } = this.#options;
    return pathExists(podsDir) ? readdir(podsDir) : [];
  }

  podDir(pod: Pod): string {
    return join(this.#options.podsDir, podUid(pod));
  }

  /** Unmounts the volumes of a pod that has terminated, and deletes those that are not persistent. Idempotent. */
  async release(pod: Pod): Promise<void> {
    const podDir = this.podDir(pod);
    for (const byDir of [this.#given, this.#fingerprints])
      for (const dir of byDir.keys()) if (dir.startsWith(`${podDir}/`)) byDir.delete(dir);
    this.#options.operations?.forget(podUid(pod));
    this.#health.forget(pod);
    // Unmount subPaths first, because their bind mounts keep the volumes busy.
    await this.#reportingFailure(pod, releaseSubPaths(podDir));
    await this.#options.mountedFiles?.release(pod);
    for (const dir of volumePlugins.map((plugin) => pluginDir(podDir, plugin)).filter(pathExists)) {
      if (this.#options.canMount) await this.#reportingFailure(pod, unmountBelow(dir));
      await removeTree(dir);
    }
    await removeTree(join(podDir, 'volumeDevices'));
    await this.#reportingFailure(pod, this.#options.csi.tearDown(podDir));
  }

  /**
   * Records an event if the unmount fails, so that users can see why the pod stays Terminating. Kubernetes
   * only logs the failure.
   */
  async #reportingFailure(pod: Pod, unmounting: Promise<void>): Promise<void> {
    try {
      await unmounting;
    } catch (error) {
      this.#options.events.record(pod, 'Warning', 'FailedUnmount', errorMessage(error));
      throw error;
    }
  }

  /**
   * Removes the pod's volumes and logs.
   * @throws Error if an unmount fails; files under a mount are never deleted
   */
  async remove(pod: Pod): Promise<void> {
    const dir = this.podDir(pod);
    this.#options.claims.forget(pod);
    this.#options.forgetTokens(pod);
    await this.release(pod);
    if (this.#options.canMount) await this.#reportingFailure(pod, unmountBelow(dir));
    // The name of an orphaned pod without a sandbox is unknown, so find its logs by UID.
    if (pod.metadata.name === '') await this.#options.logs.removeByUid([podUid(pod)]);
    else await this.#options.logs.remove(pod);
    await removeTree(dir);
  }

  /** A failure only gets an event, because the pod itself does not need the path. */
  async #expose(pod: Pod, volume: SourcedVolume, path: string): Promise<void> {
    const { canMount, events } = this.#options;
    if (!canMount) return;
    const warn = (why: string) =>
      events.record(pod, 'Warning', 'VolumeNotExposed', `backup agents on the node cannot read volume "${volume.name}": ${why}`);
    const namesake = pod.spec.volumes?.find(({ name }) => name === volume.persistentVolumeName && name !== volume.name);
    if (namesake === undefined || isCsi(volume))
      await exposeToBackupAgents(volume, path, this.podDir(pod)).catch((error: unknown) => warn(errorMessage(error)));
    else warn(`the pod's volume "${namesake.name}" has the name of its PersistentVolume; rename that volume`);
  }

  #setUpContext(pod: Pod, isRunning: boolean): SetUpContext {
    const { context, canMount, hostPaths, clock, logs, events, nodeAllocatable } = this.#options;
    const group = pod.spec.securityContext?.fsGroup;
    return {
      ...context,
      nodeAllocatable: nodeAllocatable(),
      canMount,
      hostPaths,
      logs,
      pod,
      podIp: '',
      version: new Date(clock.wallMs()).toISOString().replace(/[-:.TZ]/g, '_'),
      isRunning,
      fingerprints: this.#fingerprints,
      fsGroup: canMount && group !== undefined ? Number(group) : undefined,
      refreshFailed: (name, error) => events.record(pod, 'Warning', 'FailedMount', setUpFailure({ name }, error)),
    };
  }

  async #prepareMeasured(volume: SourcedVolume, context: SetUpContext): Promise<string> {
    const { clock, operations } = this.#options;
    const beginMs = clock.monotonicMs();
    const record = (isMounted: boolean, hasEnded: boolean) => {
      const seconds = hasEnded ? (clock.monotonicMs() - beginMs) / 1_000 : undefined;
      operations?.record(podUid(context.pod), volume.name, { plugin: pluginName(volume), isMounted }, seconds);
    };
    try {
      const path = await this.#prepareOne(volume, context);
      record(true, true);
      return path;
    } catch (error) {
      record(false, !(error instanceof VolumePending));
      throw error;
    }
  }

  async #prepareOne(volume: SourcedVolume, context: SetUpContext): Promise<string> {
    if (volume.image !== undefined) return ''; // An image volume needs no host path, because the container runtime mounts it.
    if (volume.futureDirectory !== undefined) return volume.futureDirectory;
    if (isCsi(volume)) return this.#options.csi.setUp(volume, this.podDir(context.pod), context);
    const plugin = volumePlugins.find((one) => one.handles(volume));
    if (plugin === undefined) {
      const kind = Object.keys(volume).find((key) => key !== 'name');
      throw new VolumeError(`volumes of type ${kind} are not supported`);
    }
    const dir = join(pluginDir(this.podDir(context.pod), plugin), volume.name);
    const isNew = plugin.isRefreshed === true && pathExists(dir) ? false : await makeMountPoint(dir, 0o755);
    const path = await plugin.setUp(volume, dir, context, isNew);
    const { fsGroup, isRunning, pod } = context;
    // Never change ownership while the pod runs: programs such as PostgreSQL and SSH depend on the
    // modes that they have set.
    const isDue = (isNew || !isRunning) && !this.#given.has(dir);
    if (fsGroup !== undefined && isDue && plugin.ownedByPod && volume.isBlock !== true && !isReadOnly(volume)) {
      const source = volume.local?.path ?? path;
      const isShared = [...this.#given.values()].includes(source);
      const policy = pod.spec.securityContext?.fsGroupChangePolicy;
      if (!isShared) await volumeAccess.run({ paths: [path], isWalk: true }, 'applyFsGroup', path, fsGroup, { policy });
      this.#given.set(dir, source);
    }
    return path;
  }
}

/** A volume that no container uses is not set up, and cannot keep its pod from running. */
function usedVolumes({ spec }: Pod, containers?: readonly Container[]): readonly Volume[] {
  const users = containers ?? [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])];
  const names = users.flatMap(({ volumeMounts = [], volumeDevices = [], env = [] }) => [
    ...[...volumeMounts, ...volumeDevices].map(({ name }) => name),
    ...env.flatMap(({ valueFrom }) => valueFrom?.fileKeyRef?.volumeName ?? []),
  ]);
  return (spec.volumes ?? []).filter(({ name }) => names.includes(name));
}

/** A `subPath` can lead into another file system than the volume's. */
async function probeMounts({ spec }: Pod, name: string, path: string): Promise<void> {
  const mounts = containersOf(spec).flatMap(({ volumeMounts = [] }) => volumeMounts.filter((mount) => mount.name === name));
  await volumeAccess.probe([path, ...mounts.flatMap(({ subPath }) => (subPath ? `${path}/${subPath}` : []))]);
}

function isCsi({ csi, persistent }: SourcedVolume): boolean {
  return csi !== undefined || persistent !== undefined;
}

function pluginName(volume: SourcedVolume): string {
  if (isCsi(volume)) return `kubernetes.io/csi:${(volume.csi ?? volume.persistent?.spec.csi)?.driver}`;
  const name = volume.image === undefined ? volumePlugins.find((one) => one.handles(volume))?.name : 'image';
  return name === undefined ? 'N/A' : `kubernetes.io/${name}`;
}
