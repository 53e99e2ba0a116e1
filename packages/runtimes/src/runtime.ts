import type { Duplex, Readable, Writable } from 'node:stream';

/**
 * What the kubelet needs from whatever runs containers, in the shape of the Container Runtime Interface (CRI `runtime.v1`):
 * a sandbox per pod holds its address, containers run inside it, images are looked up before. All instants are Unix milliseconds.
 * Every implementation passes `runtime-contract.ts`.
 */
export interface ContainerRuntime {
  /** As in `nodeInfo.containerRuntimeVersion`: `<name>://<version>`. */
  readonly name: string;
  readonly version: string;
  /** Containers have a root file system of their own, in which `mounts` are where they were asked for. */
  readonly ownRoot: boolean;

  /** What the runtime still waits for, if anything: the node is Ready, and pods run, once both conditions hold. */
  status(): Promise<RuntimeStatus>;
  /** What the runtime can enforce for pods of a RuntimeClass handler (empty: the default). Absent: nothing of it. */
  features?(handler: string): Promise<RuntimeFeatures>;
  /** Tells the node's range of pod addresses, at first and whenever it changes. A runtime whose pods get their addresses elsewhere ignores it. */
  updateRuntimeConfig(podCidr: string): Promise<void>;

  /** @throws RuntimeError when no address is free */
  runPodSandbox(config: PodSandboxConfig): Promise<PodSandbox>;
  /** Changes the weight and limits of the pod's cgroup. Absent where pods have none. */
  updatePodResources?(sandboxId: string, resources: PodResources): Promise<void>;
  /** Kills whatever still runs in the sandbox, at once. Idempotent. */
  stopPodSandbox(sandboxId: string): Promise<void>;
  /** Removes a stopped sandbox with its containers and gives its address back. Idempotent. */
  removePodSandbox(sandboxId: string): Promise<void>;
  listPodSandboxes(): Promise<readonly PodSandbox[]>;
  /** All that there is of one pod, read afresh: its sandboxes, newest first, and their containers. */
  podStatus(podUid: string): Promise<PodRuntimeStatus>;

  /** @returns the container's id; it does not run yet */
  createContainer(sandboxId: string, config: ContainerConfig): Promise<string>;
  /** Resolves once the process runs (or ran already). @throws RuntimeError when it cannot be started */
  startContainer(containerId: string): Promise<void>;
  /** Gives a running container other limits. Does nothing where there are none. @throws RuntimeError when it cannot have them */
  updateContainerResources(containerId: string, resources: ContainerResources): Promise<void>;
  /**
   * Asks the container to end, and kills its whole process group once the deadline has passed. Resolves when it has ended. Idempotent.
   * The caller may bring the deadline forward meanwhile.
   */
  stopContainer(containerId: string, deadline: StopDeadline): Promise<void>;
  /** Removes an ended container and its log. Idempotent. */
  removeContainer(containerId: string): Promise<void>;
  /** All containers, ended ones too, with their status read afresh. */
  listContainers(): Promise<readonly ContainerStatus[]>;
  containerStatus(containerId: string): Promise<ContainerStatus | undefined>;
  /** Runs one command inside the container to its end. `exitCode` is undefined when it took longer than the timeout and was killed. */
  execSync(containerId: string, command: readonly string[], timeoutMs: number): Promise<ExecResult>;
  /** Starts a command inside a running container, with the streams that are asked for. @throws RuntimeError when it cannot be started */
  exec(containerId: string, command: readonly string[], streams: StreamOptions): Promise<AttachedProcess>;
  /**
   * Joins in on the streams of a running container's own process: what it prints from now on, and its input if the container has one.
   * Ends with exit code 0 whatever the container's is. @throws RuntimeError
   */
  attach(containerId: string, streams: Omit<StreamOptions, 'tty'>): Promise<AttachedProcess>;
  /** Opens a connection to a port of the pod. @throws Error when nobody listens there */
  portForward(sandboxId: string, port: number): Promise<Duplex>;
  /** CPU and memory that each running container uses now, by container id. */
  containerStats(): Promise<ReadonlyMap<string, ContainerStats>>;

  /** @returns undefined when the image is not here */
  imageStatus(image: ImageSpec): Promise<Image | undefined>;
  /** @param credentials to be tried one after the other @throws RuntimeError saying why the image cannot be had and what to do */
  pullImage(image: ImageSpec, credentials: readonly RegistryCredentials[]): Promise<Image>;
  listImages(): Promise<readonly Image[]>;
  /** Idempotent. */
  removeImage(image: ImageSpec): Promise<void>;
  /** Deletes all images that no container uses, but for those that have just come. */
  removeUnusedImages(): Promise<void>;
  /** A folder on the disk that images are on; undefined where there are no images. */
  imageFolder(): Promise<string | undefined>;

  /** Calls the listener with the pod's uid whenever a container of it changed state. @returns how to stop listening */
  onChange(listener: (podUid: string) => void): () => void;
  /** Lets go of watches and timers; containers keep running. */
  close(): Promise<void>;
}

/** CRI's two conditions; each message says what is missing. */
export interface RuntimeStatus {
  readonly runtimeReady: boolean;
  readonly networkReady: boolean;
  readonly message: string;
}

/** The kubelet stops a pod that requires a missing feature, or records a Warning event, before it calls the runtime. */
export interface RuntimeFeatures {
  readonly recursiveReadOnlyMounts: boolean;
  readonly userNamespaces: boolean;
  readonly supplementalGroupsPolicy: boolean;
  readonly appArmor: boolean;
  readonly seLinux: boolean;
  readonly seccomp: boolean;
  /** CPU and memory limits are enforced by cgroups. */
  readonly resourceLimits: boolean;
}

export interface PodSandboxConfig {
  readonly podUid: string;
  readonly namespace: string;
  readonly name: string;
  readonly nodeName: string;
  readonly hostname: string;
  /** With the host's network the pod has the node's address instead of its own. */
  readonly hostAddress: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** What the pod's `resolv.conf` says; undefined: what the host's says. */
  readonly dns: DnsConfig | undefined;
  readonly hostPid: boolean;
  readonly hostIpc: boolean;
  /** All containers see one another's processes. */
  readonly shareProcesses: boolean;
  readonly sysctls: Readonly<Record<string, string>>;
  /** `burstable`, `besteffort` or empty (guaranteed): the group of pods below which the pod's limits count. */
  readonly cgroupParent: string;
  /** Absolute path of the folder in which the logs of the pod's containers are. */
  readonly logDirectory: string;
  /** What the pod's RuntimeClass names; empty: the runtime's default. */
  readonly runtimeHandler: string;
  /** Ports of the host that lead to the pod. */
  readonly portMappings: readonly PortMapping[];
  /** Of the pod as a whole. */
  readonly security: Pick<
    ContainerSecurity,
    'runAsUser' | 'runAsGroup' | 'supplementalGroups' | 'privileged' | 'seLinux' | 'supplementalGroupsPolicy'
  >;
  /** Of the pod's cgroup. Undefined: the lowest weight and no limits. */
  readonly resources?: PodResources | undefined;
  /** `hostUsers: false`: the pod gets a user namespace with this mapping, and all mounts of its containers are ID-mapped. */
  readonly userNamespace?: IdRange | undefined;
}

/** The host's UIDs and GIDs to which those of a user namespace are mapped, from 0 on. */
export interface IdRange {
  readonly hostId: number;
  readonly length: number;
}

export interface PodResources extends Pick<ContainerResources, 'memoryBytes' | 'cpuMillis' | 'cpuRequestMillis'> {
  /** Maximum number of processes and threads. */
  readonly pids: number | undefined;
}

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
  /** The first of `ips`. */
  readonly ip: string;
  /** One a family. */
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
  /** An input that stays open, for those who attach. */
  readonly stdin: boolean;
  /** The input ends when the first who attached to it leaves. */
  readonly stdinOnce: boolean;
  readonly tty: boolean;
  /** Absolute path of the log file, in CRI's format. */
  readonly logPath: string;
  /** A hash of the container's spec, kept with the container so that a restarted kubelet sees whether it changed. */
  readonly specHash: string;
  readonly security: ContainerSecurity;
  readonly resources: ContainerResources;
  /** A running container of the same pod whose processes this one sees, and is seen by: it has none to itself. */
  readonly targetId?: string;
  /** Records a Warning event on the pod, for a setting that the runtime cannot apply. */
  readonly warn?: (message: string) => void;
}

/** Who the container's processes are and what they may do. */
export interface ContainerSecurity {
  /** Undefined: as the image says. */
  readonly runAsUser: number | undefined;
  readonly runAsGroup: number | undefined;
  /** Refuse to start as user 0. */
  readonly runAsNonRoot: boolean;
  readonly supplementalGroups: readonly number[];
  /** Kubernetes' names without `CAP_`, or `ALL`. */
  readonly addCapabilities: readonly string[];
  readonly dropCapabilities: readonly string[];
  readonly privileged: boolean;
  readonly readOnlyRootFilesystem: boolean;
  readonly noNewPrivileges: boolean;
  /** `/proc` without masked and read-only paths. */
  readonly unmaskedProc: boolean;
  readonly seccomp: SecurityProfile;
  /** Undefined: as the runtime does it. */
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
  /** Names a profile of the node: for seccomp a file below `seccomp/` in the kubelet's root folder. */
  readonly localhost: string;
}

/** Limits; undefined where there is none. */
export interface ContainerResources {
  readonly memoryBytes: number | undefined;
  /** Thousandths of a core. */
  readonly cpuMillis: number | undefined;
  /** Requested thousandths of a core: the container's weight when cores are short. */
  readonly cpuRequestMillis: number | undefined;
  /** Whom the kernel kills first when memory is short: -1000 (never) to 1000. */
  readonly oomScoreAdj: number;
  /** On cgroup v2 the OOM killer kills all processes of the container (`memory.oom.group`) unless this is set. */
  readonly singleProcessOomKill?: boolean | undefined;
}

export interface EnvEntry {
  readonly name: string;
  readonly value: string;
}

export interface Mount {
  readonly hostPath: string;
  readonly containerPath: string;
  readonly readOnly: boolean;
  /** Whether later mounts below it are seen on the other side; undefined: they are not. */
  readonly propagation?: 'HostToContainer' | 'Bidirectional' | undefined;
  /** A disk that the container uses without a file system: it needs the right to. */
  readonly isDevice?: boolean;
  /** Mounts below it are read-only as well. Only with `readOnly` and without propagation. */
  readonly recursiveReadOnly?: boolean;
  /** On a host with SELinux, the files get the container's label. */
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
}

export interface ContainerStats {
  readonly cpuNanos: number;
  readonly memoryBytes: number;
  readonly processes: number;
  /** One of its processes, as this machine numbers them. */
  readonly pid: number | undefined;
  /** What it has written into its own root: counted by the runtime, or to be counted in a folder. */
  readonly written: DiskUse | string | undefined;
}

export interface DiskUse {
  readonly bytes: number;
  readonly files: number;
}

export interface ImageSpec {
  readonly image: string;
  /** The container's own command. A runtime without real images can do without one when there is a command to run. */
  readonly command: readonly string[];
}

export interface Image {
  /** What `containerStatuses[].imageID` shows. */
  readonly ref: string;
  readonly sizeBytes: number;
  /** `docker.io/library/nginx:latest`, … */
  readonly names: readonly string[];
}

/** What a registry is shown, in the members of CRI's `AuthConfig`. */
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
  /** A terminal of its own, on which stdout and stderr are one. */
  readonly tty: boolean;
}

/** In characters. */
export interface TerminalSize {
  readonly width: number;
  readonly height: number;
}

export interface CommandEnd {
  /** 128 + n for a command that signal n ended. */
  readonly exitCode: number;
}

/** A process whose streams the caller holds. Only those that were asked for and that the process has are there. */
export interface AttachedProcess {
  readonly stdin: Writable | undefined;
  readonly stdout: Readable | undefined;
  readonly stderr: Readable | undefined;
  readonly ended: Promise<CommandEnd>;
  /** Does nothing without a terminal. */
  resize(size: TerminalSize): void;
  /** Lets go of the streams; the process goes on, as far as it can without them. Idempotent. */
  detach(): void;
}

/** The runtime's refusal, in words for `kubectl describe`. */
export class RuntimeError extends Error {
  override readonly name: string = 'RuntimeError';
}

/** The refusal of something that the pod itself rules out, such as an image that runs as root under `runAsNonRoot`. */
export class RuntimeConfigError extends RuntimeError {
  override readonly name = 'RuntimeConfigError';
}

/** The instant at which a stop turns into a kill. It can be brought forward, never put off. */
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

  /** @returns how to stop listening */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
