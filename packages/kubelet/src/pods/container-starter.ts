import { createHash } from 'node:crypto';
import { type Container, type EphemeralContainer, goDurationText, type Pod } from '@flotilla/api';
import { type Clock, errorMessage } from '@flotilla/base';
import { ImageError, parseReference } from '@flotilla/images';
import {
  type ContainerConfig,
  type ContainerRuntime,
  type EnvEntry,
  type Image,
  type ImageSpec,
  type Mount,
  type PodSandbox,
  type RegistryCredentials,
  RuntimeConfigError,
} from '@flotilla/runtimes';
import { imagePullBackoff } from '../limits.js';
import { type ConfigSource, containerEnv } from '../pod-model/environment.js';
import type { EventSink } from '../pod-model/event-sink.js';
import { expand } from '../pod-model/expansion.js';
import type { Start } from '../pod-model/plan.js';
import { podText, podUid, specHashOf } from '../pod-model/pod-state.js';
import { type CgroupSettings, containerResources } from '../pod-model/resources.js';
import { containerProblem, ignoredFields, type NodeFeatures } from '../pod-model/unsupported-fields.js';
import { RestartBackoff } from './restart-backoff.js';
import { containerSecurity } from './security.js';

export interface ContainerStarterOptions {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly events: EventSink;
  readonly config: ConfigSource;
  readonly hostIp: string;
  /** Containers without a seccomp profile get `RuntimeDefault`. */
  readonly seccompDefault: boolean;
  readonly cgroups?: CgroupSettings;
  nodeAllocatable(): Readonly<Record<string, string>>;
  serviceEnv(pod: Pod): EnvEntry[];
  /** The container's volume mounts and kubelet-managed files. */
  mounts(pod: Pod, container: Container, place: ContainerPlace): Promise<Mount[]>;
  credentials(pod: Pod, image: string): Promise<readonly RegistryCredentials[]>;
  logPath(pod: Pod, containerName: string, attempt: number): string;
}

/** The sandbox, volumes and environment of a container that is about to be created. */
export interface ContainerPlace {
  readonly sandbox: PodSandbox;
  readonly volumes: ReadonlyMap<string, string>;
  readonly env: readonly EnvEntry[];
  readonly attempt: number;
  readonly features?: NodeFeatures;
}

/** A failed container start: the reason and message for `state.waiting`, and the retry delay. */
export class StartError extends Error {
  override readonly name = 'StartError';
  readonly reason: string;
  readonly retryMs: number | undefined;

  constructor(reason: string, message: string, retryMs?: number) {
    super(message);
    this.reason = reason;
    this.retryMs = retryMs;
  }
}

/** Pulls the image, creates and starts a container, and records the same events as Kubernetes. */
export class ContainerStarter {
  readonly #options: ContainerStarterOptions;
  readonly #pullBackoff: RestartBackoff;
  readonly #failedPulls = new Map<string, { atMs: number; message: string }>();

  constructor(options: ContainerStarterOptions) {
    this.#options = options;
    this.#pullBackoff = new RestartBackoff(options.clock, imagePullBackoff);
  }

  /**
   * Pulls the container's image if its pull policy requires it.
   * @throws StartError
   */
  async pull(pod: Pod, container: Container): Promise<void> {
    try {
      await this.#pull(pod, container, imageOf(container));
    } catch (error) {
      if (error instanceof StartError)
        this.#options.events.record(pod, 'Warning', 'Failed', `Error: ${error.reason}`, container.name);
      throw error;
    }
  }

  /**
   * @returns the container's ID
   * @throws StartError
   */
  async start(
    pod: Pod,
    sandbox: PodSandbox,
    start: Start,
    volumes: ReadonlyMap<string, string>,
    features: NodeFeatures = {},
  ): Promise<string> {
    const id =
      start.createdId ?? (await this.#create(pod, start.container, { sandbox, volumes, features, attempt: start.attempt }));
    const { runtime, events } = this.#options;
    try {
      await runtime.startContainer(id);
    } catch (error) {
      events.record(pod, 'Warning', 'Failed', `Error: ${errorMessage(error)}`, start.container.name);
      throw new StartError('RunContainerError', errorMessage(error));
    }
    events.record(pod, 'Normal', 'Started', `Started container ${start.container.name}`, start.container.name);
    return id;
  }

  forget(uid: string): void {
    this.#pullBackoff.forget(uid);
    for (const key of this.#failedPulls.keys()) if (key.startsWith(uid)) this.#failedPulls.delete(key);
  }

  async #create(pod: Pod, container: Container, place: Omit<ContainerPlace, 'env'>): Promise<string> {
    const { runtime, events } = this.#options;
    // Any failure before the runtime is called counts as a configuration error.
    let reason = 'CreateContainerConfigError';
    try {
      const config = await this.#configure(pod, container, place);
      reason = 'CreateContainerError';
      const id = await runtime.createContainer(place.sandbox.id, config);
      events.record(pod, 'Normal', 'Created', `Created container: ${container.name}`, container.name);
      return id;
    } catch (error) {
      let message = errorMessage(error);
      if (error instanceof RuntimeConfigError) {
        reason = 'CreateContainerConfigError';
        message += ` (pod: "${podText(pod)}", container: ${container.name})`;
      }
      events.record(pod, 'Warning', 'Failed', `Error: ${message}`, container.name);
      throw new StartError(reason, message);
    }
  }

  async #configure(pod: Pod, container: Container, place: Omit<ContainerPlace, 'env'>): Promise<ContainerConfig> {
    const { config, hostIp, nodeAllocatable, serviceEnv, mounts, logPath } = this.#options;
    const { sandbox, attempt, features = {} } = place;
    const problem = containerProblem(pod, container, features);
    if (problem !== undefined) throw new Error(problem);
    const warn = (message: string) => this.#options.events.record(pod, 'Warning', 'FieldNotApplied', message, container.name);
    for (const message of ignoredFields(pod, container, features)) warn(message);
    const envs = await containerEnv({
      pod,
      container,
      podIp: sandbox.ip,
      hostIp,
      nodeAllocatable: nodeAllocatable(),
      serviceEnv: serviceEnv(pod),
      config,
    });
    const targetId = await this.#targetOf(pod, container);
    const values = new Map(envs.map(({ name, value }) => [name, value]));
    const lookup = (name: string) => values.get(name);
    return {
      name: container.name,
      attempt,
      image: imageOf(container),
      command: (container.command ?? []).map((element) => expand(element, lookup)),
      args: (container.args ?? []).map((element) => expand(element, lookup)),
      workingDir: container.workingDir,
      envs,
      stdin: container.stdin ?? false,
      stdinOnce: container.stdinOnce ?? false,
      tty: container.tty ?? false,
      mounts: await mounts(pod, container, { ...place, env: envs }),
      logPath: logPath(pod, container.name, attempt),
      specHash: specHashOf(container),
      security: containerSecurity(pod, container, this.#options.seccompDefault),
      resources: containerResources(pod, container, this.#options.cgroups),
      warn,
      ...(targetId === undefined ? {} : { targetId }),
    };
  }

  /**
   * @returns the ID of an ephemeral container's `targetContainerName`
   * @throws if no container has that name
   */
  async #targetOf(pod: Pod, { targetContainerName = '' }: EphemeralContainer): Promise<string | undefined> {
    if (targetContainerName === '') return undefined;
    const { containers } = await this.#options.runtime.podStatus(podUid(pod));
    const runs = containers.filter(({ name }) => name === targetContainerName).sort((a, b) => b.attempt - a.attempt);
    if (runs[0] === undefined) throw new Error(`unable to find target container ${targetContainerName}`);
    return runs[0].id;
  }

  async #pull(pod: Pod, container: Container, image: ImageSpec): Promise<void> {
    const { runtime, events, clock } = this.#options;
    const key = `${podUid(pod)}/${container.name}/${digest(image.image)}`;
    const present = await this.#inspect(pod, container, image);
    if (present !== undefined && container.imagePullPolicy !== 'Always') {
      events.record(pod, 'Normal', 'Pulled', `Container image "${image.image}" already present on machine`, container.name);
      return;
    }
    if (present === undefined && container.imagePullPolicy === 'Never') {
      const message = `Container image "${image.image}" is not present with pull policy of Never`;
      events.record(pod, 'Warning', 'ErrImageNeverPull', message, container.name);
      throw new StartError('ErrImageNeverPull', message);
    }
    this.#throwIfBackingOff(pod, container, image, key);
    events.record(pod, 'Normal', 'Pulling', `Pulling image "${image.image}"`, container.name);
    const startMs = clock.monotonicMs();
    let sizeBytes: number;
    try {
      ({ sizeBytes } = await runtime.pullImage(image, await this.#options.credentials(pod, image.image)));
    } catch (error) {
      const nowMs = clock.wallMs();
      this.#pullBackoff.next(key, nowMs);
      this.#failedPulls.set(key, { atMs: nowMs, message: errorMessage(error) });
      events.record(pod, 'Warning', 'Failed', `Failed to pull image "${image.image}": ${errorMessage(error)}`, container.name);
      throw new StartError('ErrImagePull', errorMessage(error), this.#pullBackoff.remainingMs(key, nowMs));
    }
    this.#failedPulls.delete(key);
    const took = goDurationText(Math.round(clock.monotonicMs() - startMs));
    const message = `Successfully pulled image "${image.image}" in ${took} (${took} including waiting). Image size: ${sizeBytes} bytes.`;
    events.record(pod, 'Normal', 'Pulled', message, container.name);
  }

  /**
   * @returns the image, if it is present on the node
   * @throws StartError if the name is invalid or the image cannot be inspected
   */
  async #inspect(pod: Pod, container: Container, image: ImageSpec): Promise<Image | undefined> {
    const { runtime, events } = this.#options;
    const fail = (reason: string, message: string) => {
      events.record(pod, 'Warning', 'InspectFailed', message, container.name);
      return new StartError(reason, message);
    };
    try {
      if (runtime.ownRoot) parseReference(image.image); // process:// also accepts file names
      return await runtime.imageStatus(image);
    } catch (error) {
      const why = errorMessage(error);
      if (error instanceof ImageError)
        throw fail('InvalidImageName', `Failed to apply default image tag "${image.image}": ${why}`);
      throw fail('ImageInspectError', `Failed to inspect image "${image.image}": ${why}`);
    }
  }

  #throwIfBackingOff(pod: Pod, container: Container, { image }: ImageSpec, key: string): void {
    const failed = this.#failedPulls.get(key);
    const remainingMs = failed === undefined ? 0 : this.#pullBackoff.remainingMs(key, failed.atMs);
    if (failed === undefined || remainingMs === 0) return;
    const message = `Back-off pulling image "${image}"`;
    this.#options.events.record(pod, 'Normal', 'BackOff', message, container.name);
    throw new StartError('ImagePullBackOff', `${message}: ErrImagePull: ${failed.message}`, remainingMs);
  }
}

function imageOf({ image = '', command = [] }: Container): ImageSpec {
  return { image, command };
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
