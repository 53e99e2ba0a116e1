import { existsSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { errorMessage, ignoreCodes, ipFamilies, ofFamily, type Subnet } from '@flotilla/base';
import {
  type BlobImage,
  type CollectionPolicy,
  describeLoaded,
  diskPressurePolicy,
  ensureBuiltinImages,
  type ImageSelection,
  ImageStore,
  parseReference,
  type RegistrySettings,
  type RequireRoom,
  type StoredImage,
} from '@flotilla/images';
import { flotillaVersion } from '@flotilla/process';
import type { PodPath } from '@flotilla/system';
import { unreclaimableBytes, unreclaimableBytesByPod } from '../cgroup-memory.ts';
import type { HiddenArguments } from '../hidden-arguments.ts';
import type { ContainerRecord, OciRuntime } from '../local/container-files.ts';
import type { ContainerProcess } from '../local/container-process.ts';
import type { Command } from '../local/exec.ts';
import {
  type ContainerIdentity,
  commonRecord,
  containersDir,
  LocalRuntime,
  type LocalRuntimeOptions,
  toSandbox,
} from '../local/local-runtime.ts';
import { ipsOf, type SandboxRecord } from '../local/sandbox-store.ts';
import { pauseImage } from '../pause.ts';
import { applyPodCgroup, limitPodsCgroup, podCgroupPath, removePodCgroup } from '../pod-cgroups.ts';
import {
  type AllPodsLimits,
  type ContainerConfig,
  type ContainerResources,
  type ContainerStats,
  type Image,
  type ImageSpec,
  type PodResources,
  type PodSandbox,
  type PodSandboxConfig,
  type RegistryCredentials,
  RuntimeError,
  type RuntimeFeatures,
} from '../runtime.ts';
import { countOomKills } from './cgroups.ts';
import { DockerDns } from './docker-dns.ts';
import { detachMounts, detachUnrecorded, engineOf, prepareParent, releaseBundle } from './engines.ts';
import { HostPorts } from './host-ports.ts';
import { programEnvironment } from './host-tools.ts';
import { ImageUse } from './image-gc.ts';
import { LogKeeperProcess } from './keeper-process.ts';
import { connectLocalhost } from './localhost.ts';
import { fallbackWarning, type NodeSetup, setUpNode } from './node-setup.ts';
import { specResources } from './oci/resources.ts';
import { parentLauncher } from './parent-launcher.ts';
import { startPauseContainer } from './pause-container.ts';
import { PodDialer } from './pod-dialer.ts';
import { type LinkedPod, PodLinks } from './pod-links.ts';
import {
  createSandboxFiles,
  isRunning,
  pauseDir,
  pidNamespace,
  podNamespaces,
  releaseSandbox,
  sandboxDir,
  withSandboxMounts,
} from './pod-sandbox.ts';
import { createBundle, sharesPids } from './prepare/create-bundle.ts';
import { writableName } from './prepare/rootfs.ts';
import { stopSignalOf } from './prepare/stop-signal.ts';
import { startNamespaceHolder } from './sandbox-holder.ts';
import { statsOf } from './stats.ts';

export interface BuiltinRuntimeOptions extends LocalRuntimeOptions {
  readonly imageDir: string;
  readonly registries: RegistrySettings;
  /** The image garbage collection policy. */
  readonly collection: CollectionPolicy;
  /** Where `Localhost` seccomp profiles are. */
  readonly seccompDir: string;
  /**
   * The name or path of the OCI runtime, or `none` to run containers with util-linux tools instead. Default:
   * `FLOTILLA_OCI_RUNTIME`, else the first runtime that works.
   */
  readonly ociRuntime?: string;
  /** Loopback addresses that pods route to their node. */
  readonly routedLoopback?: Subnet | undefined;
  readonly podPath?: PodPath;
}

/** Provides images, pod networking and logs, and has runc or crun run the containers; as root, or as root of a user namespace. */
export class BuiltinRuntime extends LocalRuntime {
  readonly name = 'builtin';
  readonly version = flotillaVersion;
  readonly ownRoot = true;
  readonly appliesCompose = true;
  readonly usesBuiltInNetwork = async (): Promise<boolean> => true;
  readonly #images: ImageStore;
  readonly #imageDir: string;
  readonly #collection: CollectionPolicy;
  readonly #seccompDir: string;
  readonly #links: PodLinks;
  readonly #node: NodeSetup;
  readonly #keeper: LogKeeperProcess;
  readonly #use: ImageUse;
  readonly #hostPorts: readonly HostPorts[];
  readonly #dialers = new Map<string, PodDialer>();
  /** By sandbox ID. A promise has no value if the address could not be served. */
  readonly #dockerDns = new Map<string, Promise<DockerDns | undefined>>();
  /**
   * The image IDs of containers and sandboxes that are still being created, by their ID. Garbage collection
   * must keep these images.
   */
  readonly #pendingImages = new Map<string, readonly string[]>();

  private constructor(options: BuiltinRuntimeOptions, images: ImageStore, node: NodeSetup) {
    super(options, parentLauncher);
    this.#images = images;
    this.#imageDir = options.imageDir;
    this.#collection = options.collection;
    this.#seccompDir = options.seccompDir;
    const network = () => ({ routedLoopback: options.routedLoopback, path: options.podPath, podCidr: this.sandboxes.podCidr });
    this.#links = new PodLinks(() => this.#linkedPods(), network, options.log);
    this.#node = node;
    this.#keeper = new LogKeeperProcess(options.dir, containersDir(options.dir), options.clock, options.log);
    this.#keeper.start();
    this.#use = new ImageUse(images, options.dir, options);
    this.#hostPorts = ipFamilies.map((family) => new HostPorts(options.dir, options.log, family));
  }

  /** @throws RuntimeError naming what this machine lacks */
  static async open(options: BuiltinRuntimeOptions): Promise<BuiltinRuntime> {
    const { clock, log, imageDir, registries } = options;
    const images = await ImageStore.open({ dir: imageDir, clock, log, registries });
    await ensureBuiltinImages(images);
    const node = await setUpNode(options.dir, { imageDir, choice: options.ociRuntime }, log);
    await detachUnrecorded(containersDir(options.dir));
    const runtime = new BuiltinRuntime(options, images, node);
    await runtime.#applyHostPortsFor(runtime.sandboxes.list().filter(isRunning));
    // One after the other, and in the background, because each starts a process.
    let previous: Promise<unknown> = Promise.resolve();
    for (const record of runtime.sandboxes.list().filter(isRunning)) previous = runtime.#serveDockerDns(record, previous);
    return runtime;
  }

  async features(): Promise<RuntimeFeatures> {
    return this.#node.features;
  }

  async handlers(): Promise<readonly string[]> {
    return ['', this.name];
  }

  protected async makeSandbox(config: PodSandboxConfig): Promise<PodSandbox> {
    const { engine, host, features } = this.#node;
    if (config.userNamespace !== undefined && !features.userNamespaces)
      throw new RuntimeError(
        'user namespaces for pods require a root node with Linux 6.3, and runc 1.1 or crun 1.9; remove "hostUsers: false"',
      );
    const record = this.sandboxes.create(config, this.options.clock.wallMs());
    try {
      const { cgroups } = host;
      if (cgroups !== undefined)
        await this.containers.timings.measure('create', () => applyPodCgroup(cgroups, config, config.resources));
      await createSandboxFiles(this.#sandboxDir(record.id), record);
      const holder = await startNamespaceHolder(config, {
        idCount: host.idCount,
        rootless: host.rootless,
        holdsPids: config.shareProcesses && engine === 'fallback',
      });
      this.sandboxes.update(record.id, { holder });
      if (config.hostAddress === undefined) await this.#links.connect(record.id, holder.pid, ipsOf(record));
      if (config.shareProcesses && engine !== 'fallback') await this.#startPause({ ...record, holder }, engine);
      await this.#applyHostPortsFor([record]);
      await this.#serveDockerDns({ ...record, holder });
      return toSandbox(record);
    } catch (error) {
      await this.removePodSandbox(record.id);
      throw error;
    }
  }

  /** Connects from inside the pod's network namespace, so it reaches localhost listeners. */
  override async portForward(sandboxId: string, port: number): Promise<Duplex> {
    const sandbox = this.sandboxes.get(sandboxId);
    if (sandbox?.state !== 'SANDBOX_READY' || sandbox.holder === undefined)
      throw new RuntimeError(`sandbox ${sandboxId} is not running`);
    if (sandbox.hostAddress !== undefined) return connectLocalhost(port);
    return this.#dialerOf(sandboxId, sandbox.holder.pid).connect(port);
  }

  #dialerOf(sandboxId: string, holder: number): PodDialer {
    return this.#dialers.getOrInsertComputed(sandboxId, () => new PodDialer(holder, this.options.clock));
  }

  /** Few programs use the address, so a pod starts without it too. */
  #serveDockerDns(record: SandboxRecord, after: Promise<unknown> = Promise.resolve()): Promise<unknown> {
    const { id, holder, dns, hasDockerDns, namespace, name } = record;
    const [server] = dns?.servers ?? [];
    if (!hasDockerDns || holder === undefined || server === undefined) return after;

    const { clock, log } = this.options;
    const connect = (port: number, host: string) => this.#dialerOf(id, holder.pid).connect(port, host);
    const options = { holder: holder.pid, server, domain: dns?.searches[0], connect, clock };
    const opened = after
      .then(() => (this.#dockerDns.has(id) && isRunning(record) ? DockerDns.open(options) : undefined))
      .catch((error: unknown) => {
        log.warn({ pod: `${namespace}/${name}`, reason: errorMessage(error) }, 'failed to serve DNS at 127.0.0.11 in a pod');
        return undefined;
      });
    this.#dockerDns.set(id, opened);
    return opened;
  }

  async #closeDockerDns(sandboxId: string): Promise<void> {
    const opened = this.#dockerDns.get(sandboxId);
    this.#dockerDns.delete(sandboxId);
    (await opened)?.close();
  }

  override async stopPodSandbox(sandboxId: string): Promise<void> {
    await super.stopPodSandbox(sandboxId);
    await this.#closeDockerDns(sandboxId);
    this.#dialers.get(sandboxId)?.close();
    this.#dialers.delete(sandboxId);
    const sandbox = this.sandboxes.get(sandboxId);
    if (sandbox === undefined) return;
    for (const { dir, record } of this.containersOf(sandboxId)) await releaseBundle(dir, record);
    await releaseSandbox(this.#sandboxDir(sandboxId), sandbox);
    const { cgroups } = this.#node.host;
    const isReplaced = this.sandboxes.list().some(({ podUid, state }) => podUid === sandbox.podUid && state === 'SANDBOX_READY');
    if (cgroups !== undefined && !isReplaced)
      await this.containers.timings.measure('destroy', () => removePodCgroup(cgroups, sandbox));
    await this.#applyHostPortsFor([sandbox]);
  }

  override async removePodSandbox(sandboxId: string): Promise<void> {
    await super.removePodSandbox(sandboxId);
    await rm(this.#sandboxDir(sandboxId), { recursive: true, force: true });
  }

  override async removeContainer(containerId: string): Promise<void> {
    const container = this.containers.get(containerId);
    if (container === undefined) return;
    await this.containers.kill(container);
    container.killShim(); // without its directory, the log keeper could not release a parent that still waits
    await releaseBundle(container.dir, container.record);
    await super.removeContainer(containerId);
    await this.#use
      .record(this.#imagesInUse())
      .catch((error: unknown) => this.options.log.warn({ err: error }, 'failed to record that an image is no longer in use'));
  }

  hiddenArgumentsOf(containerId: string): HiddenArguments | undefined {
    return this.containers.get(containerId)?.record.hiddenArguments;
  }

  oomKillsOf(containerId: string): number {
    return countOomKills(this.containers.get(containerId)?.record.groups ?? []);
  }

  async containerStats(): Promise<ReadonlyMap<string, ContainerStats>> {
    return statsOf(this.containers.known());
  }

  async updatePodResources(sandboxId: string, resources: PodResources): Promise<void> {
    const sandbox = this.sandboxes.get(sandboxId);
    const { cgroups } = this.#node.host;
    if (sandbox?.state === 'SANDBOX_READY' && cgroups !== undefined)
      await this.containers.timings.measure('update', () => applyPodCgroup(cgroups, sandbox, resources));
  }

  async limitAllPods(limits: AllPodsLimits): Promise<void> {
    const { cgroups } = this.#node.host;
    if (cgroups !== undefined) limitPodsCgroup(cgroups, limits);
  }

  async allPodsMemoryBytes(): Promise<number | undefined> {
    const { cgroups } = this.#node.host;
    return cgroups && unreclaimableBytes(cgroups);
  }

  async memoryBytesByPod(): Promise<ReadonlyMap<string, number>> {
    const { cgroups } = this.#node.host;
    return cgroups === undefined ? new Map() : unreclaimableBytesByPod(cgroups);
  }

  async updateContainerResources(containerId: string, resources: ContainerResources): Promise<void> {
    const container = this.containers.get(containerId);
    const { cgroups } = this.#node.host;
    if (container?.state !== 'CONTAINER_RUNNING' || cgroups === undefined) return;
    try {
      await engineOf(container.record.engine).update(container, specResources(resources, cgroups));
    } catch (error) {
      throw new RuntimeError(errorMessage(error), { cause: error });
    }
  }

  async removeUnusedImages(selection?: ImageSelection): Promise<void> {
    // Update the list of images in use first, because an earlier update may have failed on a full disk.
    await this.#use.record(this.#imagesInUse()).catch(ignoreCodes('ENOSPC', 'EDQUOT'));
    await this.#use.collect(diskPressurePolicy(this.#collection, selection));
  }

  keepImages(kept: () => Promise<ReadonlySet<string>>): void {
    this.#use.kept = kept;
  }

  onCollectionWarning(listener: (reason: string, message: string) => void): void {
    this.#use.warnings.subscribe(listener);
  }

  async imageFolder(): Promise<string> {
    return this.#imageDir;
  }

  async layerDirectory(): Promise<string> {
    return this.containers.dir;
  }

  async imageStatus({ image }: ImageSpec): Promise<Image | undefined> {
    const found = await this.#images.find(image);
    return found === undefined ? undefined : toImage(found);
  }

  async pullImage({ image }: ImageSpec, credentials: readonly RegistryCredentials[]): Promise<Image> {
    try {
      return toImage(await this.#images.pull(image, { credentials }));
    } catch (error) {
      throw new RuntimeError(errorMessage(error), { cause: error });
    }
  }

  async loadImages(archive: AsyncIterable<Buffer>, name: string | undefined, requireRoom: RequireRoom): Promise<string> {
    return describeLoaded(await this.#images.load(archive, { name, requireRoom }));
  }

  async addImage(image: BlobImage, names: readonly string[], requireRoom: RequireRoom): Promise<void> {
    await this.#images.addLoaded(image, names, requireRoom);
  }

  async listImages(): Promise<readonly Image[]> {
    return (await this.#images.list()).map(toImage);
  }

  async removeImage({ image }: ImageSpec): Promise<void> {
    await this.#images.remove(image);
  }

  override async close(): Promise<void> {
    this.#keeper.close();
    this.#links.close();
    this.#use.close();
    for (const ports of this.#hostPorts) ports.close();
    await Promise.all([...this.#dockerDns.keys()].map((id) => this.#closeDockerDns(id)));
    for (const dialer of this.#dialers.values()) dialer.close();
    await super.close();
  }

  protected override describe(record: SandboxRecord): PodSandbox {
    const sandbox = toSandbox(record);
    return isRunning(record) ? sandbox : { ...sandbox, state: 'SANDBOX_NOTREADY' };
  }

  protected async prepare(identity: ContainerIdentity, config: ContainerConfig): Promise<ContainerRecord> {
    const { dir, id, sandbox } = identity;
    const { targetId, stdin } = config;
    const { engine } = this.#node;
    const image = await this.#requireImage(config.image.image);
    const volumeImages = new Map<string, StoredImage>();
    for (const { image: source } of config.mounts)
      if (source !== undefined) volumeImages.set(source.reference, await this.#requireImage(source.reference));
    const volumeImageIds = [...volumeImages.values()].map((one) => one.id);

    return this.#withImages(identity, [image.id, ...volumeImageIds], async () => {
      const stopSignal = stopSignalOf(image.config, config.warn, config.compose?.stopSignal);
      if (engine === 'fallback') config.warn?.(fallbackWarning);
      const portProblem = this.#hostPorts.map((ports) => ports.problemOf(sandbox)).find(Boolean);
      if (portProblem !== undefined) config.warn?.(portProblem);

      const namespaces = [...podNamespaces(sandbox), ...pidNamespace(sandbox, targetId, this.containers.get(targetId ?? ''))];
      const mounts = withSandboxMounts(this.#sandboxDir(sandbox.id), sandbox, config);
      const previousDir = await this.#releasePrevious(sandbox, config, image);
      const spec = await createBundle(
        { ...identity, ...this.#sources(), config: { ...config, mounts }, image, volumeImages, namespaces, previousDir },
        this.#node,
      );

      const groups = this.#cgroupsOf(identity);
      const { uid, gid, additionalGids } = spec.process.user;
      return {
        ...commonRecord(identity, config, this.options),
        image: config.image.image === image.id ? image.id : parseReference(config.image.image).name,
        imageRef: toImage(image).ref,
        imageId: image.id,
        ...(config.compose?.keepsFiles && { keepsFiles: true }),
        user: { uid, gid, supplementalGroups: additionalGids },
        ...(volumeImageIds.length > 0 && { volumeImageIds }),
        engine,
        rawTerminal: engine !== 'fallback',
        groups,
        sharesPids: sharesPids(namespaces),
        stopSignal,
        ...(config.hiddenArguments && { hiddenArguments: config.hiddenArguments }),
        argv: await prepareParent(engine, { id, dir, spec, groups, stdin }),
        env: programEnvironment(),
        cwd: '/',
      };
    });
  }

  protected override async unprepare({ dir, sandbox }: ContainerIdentity, { name }: ContainerConfig): Promise<void> {
    await detachMounts(dir);
    // Return the files that were taken from the previous run, so that the next attempt finds them.
    const previous = this.#previousRun(sandbox, name);
    const own = join(dir, writableName);
    if (previous !== undefined && existsSync(own) && !existsSync(join(previous.dir, writableName)))
      renameSync(own, join(previous.dir, writableName));
  }

  /** The container's latest run, also in an earlier sandbox of its pod, if that has left its files to the next. */
  #previousRun({ podUid }: SandboxRecord, name: string): ContainerProcess | undefined {
    const runs = this.containers.listOf(podUid).filter(({ record }) => record.name === name);
    const [latest] = runs.sort((a, b) => b.record.attempt - a.record.attempt);
    return latest?.record.keepsFiles && latest.state !== 'CONTAINER_RUNNING' ? latest : undefined;
  }

  /** @returns the unmounted bundle of the run whose files the new container gets, if there is one */
  async #releasePrevious(sandbox: SandboxRecord, config: ContainerConfig, image: StoredImage): Promise<string | undefined> {
    const previous = config.compose?.keepsFiles ? this.#previousRun(sandbox, config.name) : undefined;
    if (previous?.record.imageId !== image.id || !existsSync(join(previous.dir, writableName))) return undefined;
    await releaseBundle(previous.dir, previous.record);
    return previous.dir;
  }

  protected inContainer(container: ContainerProcess, command: readonly string[], tty: boolean): Command {
    return engineOf(container.record.engine).exec(container, command, tty);
  }

  async #startPause(sandbox: SandboxRecord, engine: OciRuntime): Promise<void> {
    const identity = { id: sandbox.id, dir: pauseDir(this.#sandboxDir(sandbox.id)), sandbox };
    await ensureBuiltinImages(this.#images); // a built-in image may have been garbage collected
    const image = await this.#requireImage(pauseImage);
    await this.#withImages(identity, [image.id], async () => {
      const namespaces = [...podNamespaces(sandbox), { type: 'pid' } as const];
      const process = await startPauseContainer({ ...identity, ...this.#sources(), image, namespaces }, engine, this.#node);
      this.sandboxes.update(sandbox.id, { pause: { process, engine, imageId: image.id } });
    });
  }

  async #requireImage(name: string): Promise<StoredImage> {
    const image = await this.#images.find(name);
    if (image === undefined) throw new RuntimeError(`failed to create container: image "${name}": not found`);
    return image;
  }

  /** Keeps images from garbage collection while a bundle is created, and unmounts it after a failure. */
  async #withImages<T>({ id, dir }: ContainerIdentity, imageIds: readonly string[], create: () => Promise<T>): Promise<T> {
    this.#pendingImages.set(id, imageIds);
    try {
      await this.#use.record(this.#imagesInUse());
      return await create();
    } catch (error) {
      await detachMounts(dir);
      throw error;
    } finally {
      this.#pendingImages.delete(id);
    }
  }

  #sources(): { readonly layersDir: string; readonly seccompDir: string } {
    return { layersDir: this.#images.layersDir, seccompDir: this.#seccompDir };
  }

  /**
   * Returns the container's cgroup directory in each hierarchy. Creates the pod's cgroup if it is missing, as
   * for a pod that a previous kubelet started.
   */
  #cgroupsOf({ id, sandbox }: ContainerIdentity): readonly string[] {
    const { cgroups } = this.#node.host;
    if (cgroups === undefined) return [];
    const groups = cgroups.folders.map((home) => join(home, podCgroupPath(sandbox), id));
    if (!groups.map(dirname).every(existsSync)) applyPodCgroup(cgroups, sandbox, sandbox.resources);
    return groups;
  }

  /** Applies all hostPorts, and waits for that only if one of these sandboxes has any: nft may hang. */
  async #applyHostPortsFor(changed: readonly SandboxRecord[]): Promise<void> {
    const all = this.sandboxes.list();
    const running = all.filter(isRunning);
    // An IPv4 node never touches IPv6 tables, which its kernel may lack.
    const used = this.#hostPorts.filter(({ family }) => family === 'IPv4' || ofFamily(all.flatMap(ipsOf), family) !== undefined);
    const applied = Promise.all(used.map((ports) => ports.apply(running)));
    if (changed.some(({ portMappings = [] }) => portMappings.length > 0)) await applied;
  }

  #linkedPods(): readonly LinkedPod[] {
    return this.sandboxes.list().flatMap((record) => {
      const { id, holder, hostAddress, state } = record;
      if (holder === undefined || hostAddress !== undefined || state !== 'SANDBOX_READY') return [];
      return { id, holder: holder.pid, ips: ipsOf(record), isRunning: () => isRunning(record) };
    });
  }

  #imagesInUse(): readonly string[] {
    return [
      ...this.containers.records().flatMap((record) => [record.imageId ?? [], record.volumeImageIds ?? []].flat()),
      ...this.sandboxes.list().flatMap(({ pause }) => pause?.imageId ?? []),
      ...[...this.#pendingImages.values()].flat(),
    ];
  }

  #sandboxDir(sandboxId: string): string {
    return sandboxDir(this.options.dir, sandboxId);
  }
}

function toImage({ id, repoDigests, repoTags, sizeBytes }: StoredImage): Image {
  return { id, ref: repoDigests[0] ?? id, sizeBytes, names: [...repoTags, ...repoDigests] };
}
