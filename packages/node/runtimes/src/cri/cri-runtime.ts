import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { type Clock, errorMessage, ignoreCodes, type Logger, silentLogger, sleep } from '@flotilla/base';
import type { ImageSelection } from '@flotilla/images';
import { readPodMtu } from '@flotilla/system';
import { unreclaimableBytes, unreclaimableBytesByPod } from '../cgroup-memory.ts';
import type { Housekeeping } from '../housekeeping.ts';
import type {
  AllPodsLimits,
  AttachedProcess,
  ContainerConfig,
  ContainerResources,
  ContainerRuntime,
  ContainerStats,
  ContainerStatus,
  ExecResult,
  Image,
  ImageSpec,
  PodResources,
  PodRuntimeStatus,
  PodSandbox,
  PodSandboxConfig,
  RegistryCredentials,
  RuntimeFeatures,
  RuntimeStatus,
  StopDeadline,
  StreamOptions,
  TimingListener,
} from '../runtime.ts';
import { Timings } from '../timings.ts';
import { explainMissingPlugins, isOwnCniConfig, writeCniConfig } from './cni-config.ts';
import { criResources } from './container-config.ts';
import { Containers } from './containers.ts';
import type { CriClient } from './cri-client.ts';
import { ImageCollector } from './image-gc.ts';
import { Images } from './images.ts';
import { loadArchive } from './import-image.ts';
import { LogRotation } from './log-rotation.ts';
import { allPodsCgroup, limitAllPods } from './pod-cgroups.ts';
import { imageService } from './protocol/image-service.ts';
import { runtimeService } from './protocol/runtime-service.ts';
import { Relist } from './relist.ts';
import { type CriRuntimeInfo, imageVolumeSupport, readRuntimeInfo, requireCdi } from './runtime-info.ts';
import { ensureSandboxImage } from './sandbox-image.ts';
import { Sandboxes } from './sandboxes.ts';
import { connectCommand, connectPort } from './streaming.ts';

/** The time that a runtime gets to reload a changed CNI configuration, which it does not report. */
const cniReloadMs = 500;

export interface CriRuntimeOptions {
  readonly client: CriClient;
  /** This kubelet's node name. It labels the node's sandboxes and containers. */
  readonly nodeName: string;
  readonly hostIp: string;
  /** See `PodPath`. */
  readonly podMtuOverhead?: number | undefined;
  readonly rootDir: string;
  readonly cgroupRoot: string;
  /**
   * The pause image from `--pod-infra-container-image`. The flag only protects it from garbage collection;
   * the CRI runtime's configuration selects the image.
   */
  readonly sandboxImage: string;
  readonly housekeeping: Housekeeping;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * A container runtime that serves CRI `runtime.v1` on a Unix socket, such as containerd or CRI-O.
 */
export class CriRuntime implements ContainerRuntime {
  readonly name: string;
  version: string;
  readonly ownRoot = true;
  readonly #client: CriClient;
  readonly #sandboxes: Sandboxes;
  readonly #images: Images;
  readonly #containers: Containers;
  readonly #relist: Relist;
  readonly #logs: LogRotation;
  readonly #collector: ImageCollector;
  readonly #options: CriRuntimeOptions;
  #sandboxImage: Promise<void> | undefined;
  readonly #timings = new Timings();
  #mayHaveRestarted = false;
  #podCidr: string | undefined;
  /** The CRI runtime's configuration. It is read again after the runtime may have restarted. */
  #runtimeInfo = once(() => readRuntimeInfo(this.#client));
  #prepared = once(() => this.#prepare());

  /** @param version the runtime's response to `Version` */
  constructor(options: CriRuntimeOptions, version: { readonly runtimeName: string; readonly runtimeVersion: string }) {
    const { client, nodeName, hostIp, rootDir, cgroupRoot, sandboxImage, clock, log } = options;
    this.name = version.runtimeName;
    this.version = version.runtimeVersion;
    this.#options = options;
    this.#client = client;

    this.#sandboxes = new Sandboxes({
      client,
      clock,
      nodeName,
      hostIp,
      cgroupRoot,
      timings: this.#timings,
      prepare: () => this.#prepared(),
    });
    this.#images = new Images(client, clock);
    const seccompDir = join(rootDir, 'seccomp');
    this.#containers = new Containers({ client, nodeName, seccompDir, clock, sandboxes: this.#sandboxes, images: this.#images });

    const onInterrupted = () => {
      this.#mayHaveRestarted = true;
    };
    this.#relist = new Relist({ client, onInterrupted, timings: this.#timings, nodeName, clock, log });
    this.#collector = new ImageCollector({ client, clock, log, sandboxImage, policy: options.housekeeping.images });
    this.#logs = new LogRotation({
      ...options.housekeeping.logs,
      clock,
      log,
      containers: () => this.listContainers(),
      reopen: (containerId) => this.reopenLog(containerId),
    });
  }

  async status(): Promise<RuntimeStatus> {
    const { status } = await this.#client.call(runtimeService.status, {});
    if (this.#mayHaveRestarted) await this.#readAgain();
    const condition = (type: string) => status?.conditions.find((one) => one.type === type);
    const runtime = condition('RuntimeReady');
    const network = condition('NetworkReady');
    if (network?.status === false) {
      // The file may have been deleted, or the plugins installed since the last attempt.
      await this.#refreshCniConfig();
      const { cniConfDir, cniBinDirs } = await this.#runtimeInfo();
      const cause = await explainMissingPlugins(cniConfDir, cniBinDirs);
      if (runtime?.status === true && cause !== undefined)
        return { runtimeReady: true, networkReady: false, message: `${network.message}: ${cause}` };
    }
    if (this.#podCidr === undefined && network?.status === true && (await isOwnCniConfig((await this.#runtimeInfo()).cniConfDir)))
      // The network is not ready until this node has a pod CIDR, because the existing CNI configuration may
      // be left from another cluster.
      return { runtimeReady: true, networkReady: false, message: 'node has no podCIDR yet' };
    return {
      runtimeReady: runtime?.status === true,
      networkReady: network?.status === true,
      message: (runtime?.status === true ? network : runtime)?.message ?? '',
    };
  }

  async features(handler: string): Promise<RuntimeFeatures> {
    return { ...(await this.#runtimeInfo()).features(handler), ...imageVolumeSupport(this.name, this.version) };
  }

  async handlers(): Promise<readonly string[]> {
    return (await this.#runtimeInfo()).handlers;
  }

  async updateRuntimeConfig(podCidr: string): Promise<void> {
    await this.#writeCniConfig(podCidr, this.#options.log);
    this.#podCidr = podCidr;
    await this.#client.call(runtimeService.updateRuntimeConfig, { runtimeConfig: { networkConfig: { podCidr } } });
  }

  async #writeCniConfig(podCidr: string, log: Logger): Promise<boolean> {
    const { rootDir, hostIp: nodeIp, podMtuOverhead: overheadBytes } = this.#options;
    const { cniConfDir: confDir, cniBinDirs: binDirs } = await this.#runtimeInfo();
    // A node with a CRI runtime need not have iproute2.
    const mtu = await readPodMtu({ nodeIp, overheadBytes }, podCidr.includes(':')).catch(ignoreCodes('ENOENT'));
    return writeCniConfig({ podCidr, confDir, binDirs, leasesDir: join(rootDir, 'pod-addresses'), mtu, log });
  }

  /** @returns whether the file was changed */
  async #refreshCniConfig(): Promise<boolean> {
    if (this.#podCidr === undefined) return false;
    return this.#writeCniConfig(this.#podCidr, silentLogger).catch((err: unknown) => {
      this.#options.log.warn({ err }, 'failed to update the CNI configuration; retrying');
      return false;
    });
  }

  async runPodSandbox(config: PodSandboxConfig): Promise<PodSandbox> {
    // The host's MTU may have changed.
    if (await this.#refreshCniConfig()) await sleep(this.#options.clock, cniReloadMs);
    try {
      return await this.#sandboxes.run(config);
    } catch (error) {
      // Take the sandbox image's name from the error, provide the image and retry. containerd 2 reveals that
      // name only when it fails to get the image.
      const image = /failed to (?:get sandbox|pull) image "([^"]+)"/.exec(errorMessage(error))?.[1];
      if (image === undefined) throw error;
      this.#sandboxImage ??= ensureSandboxImage(image, this.#images, this.#options.log).finally(() => {
        this.#sandboxImage = undefined;
      });
      await this.#sandboxImage;
      return this.#sandboxes.run(config);
    }
  }

  updatePodResources(sandboxId: string, resources: PodResources): Promise<void> {
    return this.#sandboxes.updateResources(sandboxId, resources);
  }

  async usesBuiltInNetwork(): Promise<boolean> {
    return isOwnCniConfig((await this.#runtimeInfo()).cniConfDir);
  }

  async limitAllPods(limits: AllPodsLimits): Promise<void> {
    await limitAllPods((await this.#runtimeInfo()).cgroupDriver, this.#options.cgroupRoot, limits);
  }

  async allPodsMemoryBytes(): Promise<number | undefined> {
    return unreclaimableBytes(allPodsCgroup((await this.#runtimeInfo()).cgroupDriver, this.#options.cgroupRoot));
  }

  async memoryBytesByPod(): Promise<ReadonlyMap<string, number>> {
    return unreclaimableBytesByPod(allPodsCgroup((await this.#runtimeInfo()).cgroupDriver, this.#options.cgroupRoot));
  }

  stopPodSandbox(sandboxId: string): Promise<void> {
    return this.#sandboxes.stop(sandboxId);
  }

  async removePodSandbox(sandboxId: string): Promise<void> {
    await this.#sandboxes.remove(sandboxId);
  }

  listPodSandboxes(): Promise<readonly PodSandbox[]> {
    return this.#sandboxes.list();
  }

  async podStatus(podUid: string): Promise<PodRuntimeStatus> {
    const [sandboxes, containers] = await Promise.all([this.#sandboxes.list(podUid), this.#containers.list(podUid)]);
    return { sandboxes, containers };
  }

  async createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    const [cdiDevice] = config.devices?.cdiNames ?? [];
    if (cdiDevice !== undefined) requireCdi(cdiDevice, this.name, this.version, await readRuntimeInfo(this.#client));
    return this.#containers.create(sandboxId, config);
  }

  startContainer(containerId: string): Promise<void> {
    return this.#containers.start(containerId);
  }

  stopContainer(containerId: string, deadline: StopDeadline): Promise<void> {
    return this.#containers.stop(containerId, deadline);
  }

  async updateContainerResources(containerId: string, resources: ContainerResources): Promise<void> {
    await this.#client.call(runtimeService.updateContainerResources, { containerId, linux: criResources(resources) });
  }

  /** Makes the runtime reopen a container's log file after rotation. */
  async reopenLog(containerId: string): Promise<void> {
    await this.#client.call(runtimeService.reopenContainerLog, { containerId });
  }

  removeContainer(containerId: string): Promise<void> {
    return this.#containers.remove(containerId);
  }

  listContainers(): Promise<readonly ContainerStatus[]> {
    return this.#containers.list();
  }

  containerStatus(containerId: string): Promise<ContainerStatus | undefined> {
    return this.#containers.status(containerId);
  }

  execSync(containerId: string, command: readonly string[], timeoutMs: number): Promise<ExecResult> {
    return this.#containers.execSync(containerId, command, timeoutMs);
  }

  async exec(containerId: string, command: readonly string[], streams: StreamOptions): Promise<AttachedProcess> {
    const asked = { ...streams, stderr: streams.stderr && !streams.tty };
    const { url } = await this.#client.call(runtimeService.exec, { containerId, cmd: command, ...asked });
    return connectCommand(url, asked);
  }

  async attach(containerId: string, streams: Omit<StreamOptions, 'tty'>): Promise<AttachedProcess> {
    const attached = await this.#containers.attach(containerId, streams);
    return connectCommand(attached.url, attached.streams);
  }

  async portForward(sandboxId: string, port: number): Promise<Duplex> {
    const { url } = await this.#client.call(runtimeService.portForward, { podSandboxId: sandboxId, port: [port] });
    return connectPort(url, port);
  }

  containerStats(): Promise<ReadonlyMap<string, ContainerStats>> {
    return this.#containers.stats();
  }

  imageStatus(image: ImageSpec): Promise<Image | undefined> {
    return this.#images.status(image);
  }

  pullImage(image: ImageSpec, credentials: readonly RegistryCredentials[]): Promise<Image> {
    return this.#images.pull(image, credentials);
  }

  get loadImages(): ContainerRuntime['loadImages'] {
    if (this.name !== 'containerd') return undefined;
    return (archive, name, requireRoom) => loadArchive(this.#client.endpoint, archive, name, requireRoom);
  }

  get addImage(): ContainerRuntime['addImage'] {
    return this.name === 'containerd' ? (image, names, requireRoom) => this.#images.add(image, names, requireRoom) : undefined;
  }

  listImages(): Promise<readonly Image[]> {
    return this.#images.list();
  }

  removeImage(image: ImageSpec): Promise<void> {
    return this.#images.remove(image);
  }

  removeUnusedImages(selection?: ImageSelection): Promise<void> {
    return this.#collector.collectAll(selection);
  }

  keepImages(kept: () => Promise<ReadonlySet<string>>): void {
    this.#collector.kept = kept;
  }

  onCollectionWarning(listener: (reason: string, message: string) => void): void {
    this.#collector.warnings.subscribe(listener);
  }

  async imageFolder(): Promise<string | undefined> {
    const { imageFilesystems } = await this.#client.call(imageService.imageFsInfo, {});
    return imageFilesystems[0]?.fsId?.mountpoint;
  }

  async layerDirectory(): Promise<string | undefined> {
    const { containerFilesystems } = await this.#client.call(imageService.imageFsInfo, {});
    return containerFilesystems[0]?.fsId?.mountpoint || undefined;
  }

  onTiming(listener: TimingListener): void {
    this.#timings.listener = listener;
  }

  onChange(listener: (podUid: string) => void): () => void {
    return this.#relist.onChange(listener);
  }

  async close(): Promise<void> {
    this.#relist.close();
    this.#logs.close();
    this.#collector.close();
    this.#client.close();
  }

  async #readAgain(): Promise<void> {
    this.version = (await this.#client.call(runtimeService.version, {})).runtimeVersion;
    this.#mayHaveRestarted = false;
    this.#runtimeInfo = once(() => readRuntimeInfo(this.#client));
    this.#prepared = once(() => this.#prepare());
  }

  async #prepare(): Promise<CriRuntimeInfo> {
    const facts = await this.#runtimeInfo();
    const image = facts.sandboxImage;
    if (image !== undefined) await ensureSandboxImage(image, this.#images, this.#options.log);
    return facts;
  }
}

/** Caches the first successful result. After a failure, the next call retries. */
function once<T>(get: () => Promise<T>): () => Promise<T> {
  let kept: Promise<T> | undefined;
  return () => {
    kept ??= get().catch((error: unknown) => {
      kept = undefined;
      throw error;
    });
    return kept;
  };
}
