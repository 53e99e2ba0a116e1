import type { Duplex, Readable, Writable } from 'node:stream';
import type { BlobImage, ImageSelection, RequireRoom } from '@flotilla/images';
import type { ContainerDevices } from './container-devices.ts';
import type { HiddenArguments } from './hidden-arguments.ts';

/**
 * The kubelet's interface to a container runtime, modelled on the Container Runtime Interface (CRI `runtime.v1`):
 * each pod has a sandbox that holds its IP, and its containers run inside it. All timestamps are Unix milliseconds.
 * Every implementation passes `runtime-contract.ts`.
 */
export interface ContainerRuntime {
  /** As in `nodeInfo.containerRuntimeVersion`: `<name>://<version>`. */
  readonly name: string;
  readonly version: string;
  /** True if containers have their own root file system, with `mounts` at the requested paths. */
  readonly ownRoot: boolean;
  /** True if it applies `ContainerConfig.compose` and `hiddenArguments`. */
  readonly appliesCompose?: boolean;

  /** Reports whether the runtime and the pod network are ready. The node is Ready only once both are. */
  status(): Promise<RuntimeStatus>;
  /** What the runtime can enforce for pods of a RuntimeClass handler (empty: the default). If absent, it enforces none of the features. */
  features?(handler: string): Promise<RuntimeFeatures>;
  /** The names of the RuntimeClass handlers, including the empty one of the default. */
  handlers?(): Promise<readonly string[]>;
  /** Sets the node's pod CIDR, at startup and whenever it changes. A runtime with another source of pod IPs ignores it. */
  updateRuntimeConfig(podCidr: string): Promise<void>;
  /** Whether pods have network namespaces that Flotilla connects, as opposed to a network add-on. */
  usesBuiltInNetwork?(): Promise<boolean>;

  /** @throws RuntimeError when no address is free */
  runPodSandbox(config: PodSandboxConfig): Promise<PodSandbox>;
  /** Changes the CPU weight and limits of the pod's cgroup. Absent in runtimes that create no pod cgroups. */
  updatePodResources?(sandboxId: string, resources: PodResources): Promise<void>;
  /**
   * Limits the cgroup of all pods. Does nothing on a node without cgroups.
   * @throws RuntimeError
   */
  limitAllPods?(limits: AllPodsLimits): Promise<void>;
  /** The unreclaimable memory of the cgroup of all pods, which includes their tmpfs volumes. Undefined without that cgroup. */
  allPodsMemoryBytes?(): Promise<number | undefined>;
  /** The unreclaimable memory of each pod that has a cgroup, by UID. */
  memoryBytesByPod?(): Promise<ReadonlyMap<string, number>>;
  /** Immediately kills everything in the sandbox. Idempotent. */
  stopPodSandbox(sandboxId: string): Promise<void>;
  /** Removes a stopped sandbox with its containers and releases its IP. Idempotent. */
  removePodSandbox(sandboxId: string): Promise<void>;
  listPodSandboxes(): Promise<readonly PodSandbox[]>;
  /** The uncached state of one pod: its sandboxes, newest first, and their containers. */
  podStatus(podUid: string): Promise<PodRuntimeStatus>;

  /** @returns the container's id; it does not run yet */
  createContainer(sandboxId: string, config: ContainerConfig): Promise<string>;
  /**
   * Resolves once the process runs (or ran already).
   * @throws RuntimeError when it cannot be started
   */
  startContainer(containerId: string): Promise<void>;
  /**
   * Changes a running container's limits, if the runtime enforces any.
   * @throws RuntimeError when they cannot be applied
   */
  updateContainerResources(containerId: string, resources: ContainerResources): Promise<void>;
  /**
   * Sends the stop signal, and kills the container's process group once the deadline has passed. Resolves when it has exited. Idempotent.
   * The caller may bring the deadline forward meanwhile.
   */
  stopContainer(containerId: string, deadline: StopDeadline): Promise<void>;
  /** Says that the container is about to be stopped, so that a `preStop` hook that ends it does not set `exitedByItself`. */
  announceStop?(containerId: string): void;
  /** Removes an exited container and its log. Idempotent. */
  removeContainer(containerId: string): Promise<void>;
  /** All containers, including exited ones, with their uncached status. */
  listContainers(): Promise<readonly ContainerStatus[]>;
  containerStatus(containerId: string): Promise<ContainerStatus | undefined>;
  /** The `hiddenArguments` that the container was created with. */
  hiddenArgumentsOf?(containerId: string): HiddenArguments | undefined;
  /** How many processes of a running container the kernel has killed for lack of memory. */
  oomKillsOf?(containerId: string): number;
  /** Runs a command in the container until it exits. `exitCode` is undefined when it took longer than the timeout and was killed. */
  execSync(containerId: string, command: readonly string[], timeoutMs: number): Promise<ExecResult>;
  /**
   * Starts a command inside a running container, with the requested streams.
   * @throws RuntimeError when it cannot be started
   */
  exec(containerId: string, command: readonly string[], streams: StreamOptions): Promise<AttachedProcess>;
  /**
   * Attaches to a running container's main process: its output from now on, and its stdin if it has one.
   * Always reports exit code 0.
   * @throws RuntimeError
   */
  attach(containerId: string, streams: Omit<StreamOptions, 'tty'>): Promise<AttachedProcess>;
  /**
   * Opens a connection to a port of the pod.
   * @throws Error when nothing listens on it
   */
  portForward(sandboxId: string, port: number): Promise<Duplex>;
  /** CPU and memory that each running container uses now, by container id. */
  containerStats(): Promise<ReadonlyMap<string, ContainerStats>>;

  /** @returns undefined when the image is not present */
  imageStatus(image: ImageSpec): Promise<Image | undefined>;
  /**
   * @param credentials tried in order
   * @throws RuntimeError with the cause and the fix
   */
  pullImage(image: ImageSpec, credentials: readonly RegistryCredentials[]): Promise<Image>;
  /**
   * Imports an image archive, compressed or not. Undefined if the runtime cannot.
   * @param name for an image that the archive does not name
   * @returns a report for the user
   */
  readonly loadImages?:
    | ((archive: AsyncIterable<Buffer>, name: string | undefined, requireRoom: RequireRoom) => Promise<string>)
    | undefined;
  /** Adds an image under qualified names. Undefined if the runtime cannot. */
  readonly addImage?: ((image: BlobImage, names: readonly string[], requireRoom: RequireRoom) => Promise<void>) | undefined;
  listImages(): Promise<readonly Image[]>;
  /** Removes an image from the node. Idempotent. */
  removeImage(image: ImageSpec): Promise<void>;
  /** Deletes the selected images that no container uses; by default all, except recently pulled ones. */
  removeUnusedImages(selection?: ImageSelection): Promise<void>;
  /** Makes each image garbage collection spare the images whose IDs the function returns. */
  keepImages?(kept: () => Promise<ReadonlySet<string>>): void;
  /** Calls the listener with the reason and message of each warning from image garbage collection. */
  onCollectionWarning?(listener: (reason: string, message: string) => void): void;
  /** A directory on the image file system; undefined if the runtime has no images. */
  imageFolder(): Promise<string | undefined>;
  /** A directory on the file system of the writable layers. Without one, they are stored with the images. */
  layerDirectory?(): Promise<string | undefined>;
  /** Calls the listener with the duration of each relist, and of each change to a pod's cgroup. */
  onTiming?(listener: TimingListener): void;

  /**
   * Calls the listener with the pod's UID whenever one of its containers changes state.
   * @returns a function that removes the listener
   */
  onChange(listener: (podUid: string) => void): () => void;
  /** Releases watches and timers; containers keep running. */
  close(): Promise<void>;
}

export type TimedOperation = 'relist' | 'create' | 'update' | 'destroy';
export type TimingListener = (operation: TimedOperation, seconds: number) => void;

/** CRI's `RuntimeReady` and `NetworkReady` conditions. `message` explains the one that is false. */
export interface RuntimeStatus {
  readonly runtimeReady: boolean;
  readonly networkReady: boolean;
  readonly message: string;
}

/**
 * The optional pod features that a runtime supports. If a pod needs a missing one, the kubelet stops the pod
 * or records a Warning event before it calls the runtime.
 */
export interface RuntimeFeatures {
  readonly recursiveReadOnlyMounts: boolean;
  readonly userNamespaces: boolean;
  readonly supplementalGroupsPolicy: boolean;
  readonly appArmor: boolean;
  readonly seLinux: boolean;
  readonly seccomp: boolean;
  /** True if cgroups enforce CPU and memory limits. */
  readonly resourceLimits: boolean;
  /** True if the runtime can mount image volumes (`Mount.image`). */
  readonly imageVolumes?: boolean;
  readonly imageVolumeSubPaths?: boolean;
}

export interface PodSandboxConfig {
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
  readonly nodeName: string;
  readonly hostname: string;
  /** The node's IP for a `hostNetwork` pod. Undefined for a pod that gets its own IP. */
  readonly hostAddress: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** The pod's `resolv.conf`; if undefined, the host's. */
  readonly dns: DnsConfig | undefined;
  /** Whether Docker's DNS address, 127.0.0.11, answers in the pod. It needs `appliesCompose`. */
  readonly hasDockerDns?: boolean;
  readonly hostPid: boolean;
  readonly hostIpc: boolean;
  /** True if the pod's containers share one PID namespace (`shareProcessNamespace`). */
  readonly shareProcesses: boolean;
  readonly sysctls: Readonly<Record<string, string>>;
  /** `burstable`, `besteffort` or empty (guaranteed): the QoS cgroup that contains the pod's cgroup. */
  readonly cgroupParent: string;
  /** Absolute path of the directory for the pod's container logs. */
  readonly logDirectory: string;
  /** The handler of the pod's RuntimeClass; empty: the runtime's default. */
  readonly runtimeHandler: string;
  /** The pod's hostPort mappings. */
  readonly portMappings: readonly PortMapping[];
  /** The pod-level security context. */
  readonly security: Pick<
    ContainerSecurity,
    'runAsUser' | 'runAsGroup' | 'supplementalGroups' | 'privileged' | 'seLinux' | 'supplementalGroupsPolicy'
  >;
  /** The resources of the pod's cgroup. Undefined: the lowest weight and no limits. */
  readonly resources?: PodResources | undefined;
  /** `hostUsers: false`: the pod gets a user namespace with this mapping, and all mounts of its containers are ID-mapped. */
  readonly userNamespace?: IdRange | undefined;
}

/** The range of host UIDs and GIDs to which a user namespace's IDs, starting at 0, are mapped. */
export interface IdRange {
  readonly hostId: number;
  readonly length: number;
}

export interface PodResources
  extends Pick<ContainerResources, 'memoryBytes' | 'cpuMillis' | 'cpuRequestMillis' | 'cpuPeriodMicros'> {
  /** Maximum number of processes and threads. */
  readonly pids: number | undefined;
}

/** The limits of all pods of a node together. Undefined means unlimited. */
export type AllPodsLimits = Pick<PodResources, 'memoryBytes' | 'pids'>;

export interface PortMapping {
  readonly protocol: 'TCP' | 'UDP' | 'SCTP';
  readonly containerPort: number;
  readonly hostPort: number;
  readonly hostIp: string;
}

export interface DnsConfig {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

export interface PodSandbox {
  readonly id: string;
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
  /** The pod's primary IP, which is the first of `ips`. */
  readonly ip: string;
  /** The pod's IPs, one per IP family. */
  readonly ips: readonly string[];
  readonly createdAtMs: number;
  readonly state: 'SANDBOX_READY' | 'SANDBOX_NOTREADY';
}

export interface PodRuntimeStatus {
  readonly sandboxes: readonly PodSandbox[];
  readonly containers: readonly ContainerStatus[];
}

export interface ContainerConfig {
  readonly name: string;
  /** 0 for the first run of this container in the pod, then 1, 2, …: its restart count. */
  readonly attempt: number;
  readonly image: ImageSpec;
  /** Replaces the image's entry point when not empty. */
  readonly command: readonly string[];
  /** Replaces the image's arguments when not empty. */
  readonly args: readonly string[];
  readonly workingDir: string | undefined;
  readonly envs: readonly EnvEntry[];
  readonly mounts: readonly Mount[];
  readonly devices?: ContainerDevices | undefined;
  /** Keeps stdin open for attach. */
  readonly stdin: boolean;
  /** Closes stdin when the first attached client detaches. */
  readonly stdinOnce: boolean;
  /**
   * The output is for one attach client. It waits for that client, even after the exit, and stays out of the log. A CRI runtime
   * cannot do this.
   */
  readonly isConsole?: boolean;
  readonly tty: boolean;
  /** Absolute path of the log file, in CRI's format. */
  readonly logPath: string;
  /** A hash of the container's spec, kept with the container so that a restarted kubelet sees whether it changed. */
  readonly specHash: string;
  readonly security: ContainerSecurity;
  readonly resources: ContainerResources;
  /** A running container of the same pod whose PID namespace this one joins. */
  readonly targetId?: string;
  /** Settings of a Compose service that only the image's files can resolve. */
  readonly compose?: ComposeSettings | undefined;
  /** Kept with the container for its probes and hooks, and removed from its status. The process does not get them as variables. */
  readonly hiddenArguments?: HiddenArguments | undefined;
  /** Records a Warning event on the pod, for a setting that the runtime cannot apply. */
  readonly warn?: (message: string) => void;
  /** The same for a limit or a tmpfs option of `compose`. */
  readonly warnOfLimit?: (message: string) => void;
}

/** The fields of a pod's Compose annotations that the runtime applies. */
export interface ComposeSettings {
  /** Replaces the image's `USER`. */
  readonly user?: string;
  /** Supplementary groups, by name or ID. */
  readonly groups?: readonly string[];
  /** Replaces the image's `STOPSIGNAL`. */
  readonly stopSignal?: string;
  /** The `containerPath` of each mount whose volume, while it is empty, gets what the image has there. */
  readonly fill?: readonly string[];
  /** The container starts with the files that its previous run has written, and leaves its own to the next. */
  readonly keepsFiles?: boolean;
  /** The service's own limit on processes. `ContainerResources.pids` has what the node grants of it. */
  readonly pids?: number;
  /** The soft and the hard limit, by names such as `nofile`. -1 is unlimited. */
  readonly ulimits?: Readonly<Record<string, readonly [soft: number, hard: number]>>;
  /** The options of a new tmpfs, by the path at which it replaces a mount. */
  readonly tmpfs?: Readonly<Record<string, readonly string[]>>;
}

/** The container's user and privileges. */
export interface ContainerSecurity {
  /** If undefined, the image's user. */
  readonly runAsUser: number | undefined;
  readonly runAsGroup: number | undefined;
  /** Refuse to start as user 0. */
  readonly runAsNonRoot: boolean;
  readonly supplementalGroups: readonly number[];
  /** The Linux capabilities to add, named without the `CAP_` prefix, or `ALL`. */
  readonly addCapabilities: readonly string[];
  readonly dropCapabilities: readonly string[];
  readonly privileged: boolean;
  readonly readOnlyRootFilesystem: boolean;
  readonly noNewPrivileges: boolean;
  /** True for `procMount: Unmasked`: no paths in `/proc` are masked or read-only. */
  readonly unmaskedProc: boolean;
  readonly seccomp: SecurityProfile;
  /** If undefined, the runtime's default. */
  readonly appArmor: SecurityProfile | undefined;
  readonly seLinux?: SeLinuxOptions | undefined;
  /** `Strict` omits the groups that the image's `/etc/group` gives the user. Default: `Merge`. */
  readonly supplementalGroupsPolicy?: 'Merge' | 'Strict' | undefined;
}

/** Parts of an SELinux label; the runtime chooses those that are missing. */
export interface SeLinuxOptions {
  readonly user?: string;
  readonly role?: string;
  readonly type?: string;
  readonly level?: string;
}

export interface SecurityProfile {
  readonly type: 'RuntimeDefault' | 'Unconfined' | 'Localhost';
  /**
   * For type `Localhost`, the name of a profile on the node. For seccomp it is a file below `seccomp/` in the
   * kubelet's root directory.
   */
  readonly localhost: string;
}

/** A container's resource limits, CPU request and OOM settings. An undefined limit means unlimited. */
export interface ContainerResources {
  readonly memoryBytes: number | undefined;
  /** The CPU limit in millicores. */
  readonly cpuMillis: number | undefined;
  /** The period in which the CPU limit applies. Default: 100 ms. */
  readonly cpuPeriodMicros?: number;
  /** The swap that the container may use in addition to its memory, on cgroup v2. Default: none. */
  readonly swapBytes?: number;
  /** The pod's limit on processes and threads, which replaces a runtime's own default. */
  readonly pids?: number | undefined;
  /** Requested thousandths of a core: the container's weight under CPU contention. */
  readonly cpuRequestMillis: number | undefined;
  /** Priority for the OOM killer: -1000 (never) to 1000. */
  readonly oomScoreAdj: number;
  /** On cgroup v2 the OOM killer kills all processes of the container (`memory.oom.group`) unless this is set. */
  readonly singleProcessOomKill?: boolean | undefined;
}

export interface EnvEntry {
  readonly name: string;
  readonly value: string;
}

export interface Mount {
  /** The mount's source path on the host. Empty for an image volume. */
  readonly hostPath: string;
  /** An image that is present on the node. Its files are mounted read-only. */
  readonly image?: { readonly reference: string; readonly subPath: string };
  readonly containerPath: string;
  readonly readOnly: boolean;
  /** Mount propagation; if undefined, the mount is private. */
  readonly propagation?: 'HostToContainer' | 'Bidirectional' | undefined;
  /** True if the source is a raw block device, which the device cgroup must allow. */
  readonly isDevice?: boolean;
  /** True if submounts are read-only as well. Valid only with `readOnly` and without mount propagation. */
  readonly recursiveReadOnly?: boolean;
  /** True if the mounted files should get the container's SELinux label, on a host with SELinux. */
  readonly selinuxRelabel?: boolean;
}

export interface ContainerStatus {
  readonly id: string;
  readonly podSandboxId: string;
  readonly podUid: string;
  readonly name: string;
  readonly attempt: number;
  readonly state: 'CONTAINER_CREATED' | 'CONTAINER_RUNNING' | 'CONTAINER_EXITED';
  readonly createdAtMs: number;
  readonly startedAtMs: number | undefined;
  readonly finishedAtMs: number | undefined;
  readonly exitCode: number | undefined;
  readonly signal: number | undefined;
  /** As in `state.terminated`: `Completed`, `Error`, `StartError`, … */
  readonly reason: string | undefined;
  readonly message: string | undefined;
  readonly image: string;
  readonly imageRef: string;
  readonly logPath: string;
  readonly specHash: string;
  /** True if the container had exited before anything began to stop it. Absent if the runtime cannot tell. */
  readonly exitedByItself?: boolean;
  /** The user and groups that the container started with. Absent if the runtime does not report them. */
  readonly user?: ProcessUser;
}

/** The identity that a container's first process starts with. */
export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  readonly supplementalGroups: readonly number[];
}

export interface ContainerStats {
  readonly cpuNanos: number;
  readonly memoryBytes: number;
  readonly processes: number;
  /** A process of the container, in the host's PID namespace. */
  readonly pid: number | undefined;
  /** The disk usage of the container's writable layer, or the path of a directory in which the caller must measure it. */
  readonly written: DiskUsage | string | undefined;
  /** When the runtime measured `written`, on the wall clock; 0 if it has not yet. */
  readonly measuredAtMs?: number | undefined;
}

export interface DiskUsage {
  readonly bytes: number;
  readonly files: number;
}

export interface ImageSpec {
  readonly image: string;
  /** The container's `command`. If it is set, the process runtime can run the container without finding the image. */
  readonly command: readonly string[];
}

export interface Image {
  /**
   * The digest of the image's configuration, which is the same for all of its names. Absent in runtimes that
   * have no OCI images.
   */
  readonly id?: string;
  /** What `containerStatuses[].imageID` shows. */
  readonly ref: string;
  readonly sizeBytes: number;
  /** The image's full names, such as `docker.io/library/nginx:latest`. */
  readonly names: readonly string[];
}

/** Registry credentials, with the fields of CRI's `AuthConfig`. */
export interface RegistryCredentials {
  readonly username?: string;
  readonly password?: string;
  readonly identityToken?: string;
  readonly registryToken?: string;
}

export interface ExecResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number | undefined;
}

export interface StreamOptions {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** Allocates a terminal, which merges stdout and stderr. */
  readonly tty: boolean;
}

/** A terminal's width and height in characters. */
export interface TerminalSize {
  readonly width: number;
  readonly height: number;
}

export interface CommandExit {
  /** 128 + n for a command killed by signal n. */
  readonly exitCode: number;
}

/** A process whose streams the caller holds. A stream is present only if it was requested and the process has it. */
export interface AttachedProcess {
  readonly stdin: Writable | undefined;
  readonly stdout: Readable | undefined;
  readonly stderr: Readable | undefined;
  readonly ended: Promise<CommandExit>;
  /** Does nothing without a terminal. */
  resize(size: TerminalSize): void;
  /** Releases the streams without stopping the process. Idempotent. */
  detach(): void;
}

/** A runtime failure, with a message for `kubectl describe`. */
export class RuntimeError extends Error {
  override readonly name: string = 'RuntimeError';
}

/** A violation of the pod's own spec, such as an image that runs as root under `runAsNonRoot`. */
export class RuntimeConfigError extends RuntimeError {
  override readonly name = 'RuntimeConfigError';
}

/** The time at which a stop turns into a kill. It can be brought forward, never postponed. */
export class StopDeadline {
  #atMs: number;
  readonly #listeners = new Set<() => void>();

  /** @param atMs an instant of the monotonic clock */
  constructor(atMs: number) {
    this.#atMs = atMs;
  }

  get atMs(): number {
    return this.#atMs;
  }

  bringForward(atMs: number): void {
    if (atMs >= this.#atMs) return;
    this.#atMs = atMs;
    for (const listener of [...this.#listeners]) listener();
  }

  /** @returns a function that removes the listener */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
