import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { promisify } from 'node:util';
import {
  type CollectionPolicy,
  ensureOwnImages,
  ImageStore,
  type RegistrySettings,
  type StoredImage,
  urgent,
} from '@flotilla/images';
import { type ContainerRecord, containerIdVariable } from '../local/container-files.js';
import { marked } from '../local/container-mark.js';
import type { ContainerProcess } from '../local/container-process.js';
import type { Command } from '../local/exec.js';
import {
  type ContainerIdentity,
  commonRecord,
  containersDir,
  LocalRuntime,
  type LocalRuntimeOptions,
  toSandbox,
} from '../local/local-runtime.js';
import { isAlive, signalQuietly } from '../local/proc.js';
import type { SandboxRecord } from '../local/sandbox-store.js';
import { lockedOptions, mountOf, readMounts, shareMountOf } from '../mount-table.js';
import { checkNonRoot } from '../non-root.js';
import { formatResolvConf } from '../resolv-conf.js';
import {
  type ContainerConfig,
  type ContainerResources,
  type ContainerStats,
  type ExecResult,
  type Image,
  type ImageSpec,
  type Mount,
  type PodSandbox,
  type PodSandboxConfig,
  type RegistryCredentials,
  RuntimeError,
} from '../runtime.js';
import { type CgroupHome, cgroupNameOf, makeGroups, openCgroupHome, removeGroups } from './cgroups.js';
import { HostPorts } from './host-ports.js';
import { copyHostDevices, isForeignDevice, layOutDevices, prepareDevices } from './host-tools.js';
import { readImageFile } from './image-files.js';
import { ImageUse } from './image-use.js';
import { findUser } from './image-user.js';
import { KeeperProcess } from './keeper-process.js';
import { type Launch, launchScript, rootMounts, tiedMounts, volumeMounts } from './launch-files.js';
import { launchFile } from './launch-folder.js';
import { connectLocalhost } from './localhost.js';
import { withProgram } from './missing-program.js';
import { parentLauncher } from './parent-launcher.js';
import { PodDialer } from './pod-dialer.js';
import { connectPod } from './pod-network.js';
import { startHolder } from './sandbox-holder.js';
import { ContainerFilters } from './seccomp/container-filters.js';
import { quote } from './shell-words.js';
import { readUserNamespace } from './user-namespace.js';

const run = promisify(execFile);
const pathDefault = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export interface BuiltinRuntimeOptions extends LocalRuntimeOptions {
  readonly imageDir: string;
  readonly registries: RegistrySettings;
  /** When unused images are deleted. */
  readonly collection: CollectionPolicy;
  /** Where `Localhost` seccomp profiles are. */
  readonly seccompDir: string;
}

/** Images in containers made of Linux' own namespaces, with what every distribution ships; as root, or as root of a user namespace. */
export class BuiltinRuntime extends LocalRuntime {
  readonly name = 'builtin';
  readonly version = '0.1.0';
  readonly ownRoot = true;
  readonly #images: ImageStore;
  readonly #imageDir: string;
  readonly #collection: CollectionPolicy;
  readonly #devDir: string;
  readonly #keeper: KeeperProcess;
  readonly #use: ImageUse;
  readonly #hostPorts: HostPorts;
  readonly #dialers = new Map<string, PodDialer>();
  /** Undefined where no limits can be had. */
  readonly #cgroups: CgroupHome | undefined;
  readonly #userNamespace = readUserNamespace();
  readonly #filters: ContainerFilters;

  private constructor(options: BuiltinRuntimeOptions, images: ImageStore, devDir: string) {
    super(options, parentLauncher);
    this.#images = images;
    this.#imageDir = options.imageDir;
    this.#collection = options.collection;
    this.#devDir = devDir;
    this.#keeper = new KeeperProcess(options.dir, containersDir(options.dir), options.clock, options.log);
    this.#keeper.start();
    this.#use = new ImageUse(images, options.dir, options);
    this.#hostPorts = new HostPorts(options.dir, options.log);
    this.#filters = new ContainerFilters({ ...options, profilesDir: options.seccompDir });
    this.#cgroups = openCgroupHome(cgroupNameOf(options.dir));
    if (this.#cgroups === undefined) options.log.info({}, 'no control groups may be made here: containers have no limits');
  }

  /** @throws RuntimeError naming what this machine lacks */
  static async open(options: BuiltinRuntimeOptions): Promise<BuiltinRuntime> {
    const { clock, log, imageDir, registries } = options;
    const images = await ImageStore.open({ dir: imageDir, clock, log, registries });
    await ensureOwnImages(images);
    let devDir: string;
    try {
      devDir = await prepareDevices(options.dir);
    } catch (error) {
      throw new RuntimeError(`this machine cannot run containers: ${messageOf(error)}`, { cause: error });
    }
    const runtime = new BuiltinRuntime(options, images, devDir);
    await runtime.#applyHostPorts();
    return runtime;
  }

  protected async makeSandbox(config: PodSandboxConfig): Promise<PodSandbox> {
    const record = this.sandboxes.create(config, this.options.clock.wallMs());
    try {
      const holder = await startHolder(config);
      this.sandboxes.setHolder(record.id, holder);
      if (config.hostAddress === undefined) await connectPod(record.id, holder.pid, record.ip);
      await this.#applyHostPorts();
      const dir = this.#sandboxDir(record.id);
      mkdirSync(dir, { recursive: true, mode: 0o755 });
      writeFileSync(join(dir, 'hostname'), `${config.hostname}\n`);
      if (config.dns !== undefined) writeFileSync(join(dir, 'resolv.conf'), formatResolvConf(config.dns));
      return toSandbox(record);
    } catch (error) {
      await this.removePodSandbox(record.id);
      throw error;
    }
  }

  /** To what listens on localhost of the pod, too. */
  override async portForward(sandboxId: string, port: number): Promise<Duplex> {
    const sandbox = this.sandboxes.get(sandboxId);
    if (sandbox?.state !== 'SANDBOX_READY' || sandbox.holder === undefined)
      throw new RuntimeError(`sandbox ${sandboxId} is not running`);
    if (sandbox.hostAddress !== undefined) return connectLocalhost(port);
    const dialer = this.#dialers.get(sandboxId) ?? new PodDialer(sandbox.holder.pid, this.options.clock);
    this.#dialers.set(sandboxId, dialer);
    return dialer.connect(port);
  }

  override async stopPodSandbox(sandboxId: string): Promise<void> {
    this.#dialers.get(sandboxId)?.close();
    this.#dialers.delete(sandboxId);
    await super.stopPodSandbox(sandboxId);
    const holder = this.sandboxes.get(sandboxId)?.holder;
    if (holder !== undefined && isAlive(holder)) signalQuietly(-holder.pid, 'SIGKILL'); // it leads a group
    await this.#applyHostPorts();
  }

  override async removePodSandbox(sandboxId: string): Promise<void> {
    await super.removePodSandbox(sandboxId);
    await run('rm', ['-rf', this.#sandboxDir(sandboxId)]);
  }

  override async removeContainer(containerId: string): Promise<void> {
    const groups = this.containers.get(containerId)?.record.groups ?? [];
    await super.removeContainer(containerId);
    removeGroups(groups);
    await this.#use.tell(this.#imagesInUse());
  }

  async containerStats(): Promise<ReadonlyMap<string, ContainerStats>> {
    const { statsByNamespace } = await import('./stats.js');
    const running = this.containers.list().flatMap(({ state, process: main, record: { id } }) => {
      return state === 'CONTAINER_RUNNING' && main !== undefined ? [{ id, pid: main.pid, dir: this.containerDir(id) }] : [];
    });
    return statsByNamespace(running);
  }

  async updateContainerResources(containerId: string, resources: ContainerResources): Promise<void> {
    try {
      if (this.#cgroups !== undefined) makeGroups(this.#cgroups, containerId, resources);
    } catch (error) {
      throw new RuntimeError(messageOf(error), { cause: error });
    }
  }

  async removeUnusedImages(): Promise<void> {
    await this.#images.collect(urgent(this.#collection));
  }

  async imageFolder(): Promise<string> {
    return this.#imageDir;
  }

  async imageStatus({ image }: ImageSpec): Promise<Image | undefined> {
    const found = await this.#images.find(image);
    return found === undefined ? undefined : toImage(found);
  }

  async pullImage({ image }: ImageSpec, credentials: readonly RegistryCredentials[]): Promise<Image> {
    try {
      return toImage(await this.#images.pull(image, { credentials }));
    } catch (error) {
      throw new RuntimeError(messageOf(error), { cause: error });
    }
  }

  async listImages(): Promise<readonly Image[]> {
    return (await this.#images.list()).map(toImage);
  }

  async removeImage({ image }: ImageSpec): Promise<void> {
    await this.#images.remove(image);
  }

  override async close(): Promise<void> {
    this.#keeper.close();
    this.#use.close();
    for (const dialer of this.#dialers.values()) dialer.close();
    await super.close();
  }

  /** A sandbox whose namespaces are gone, as after a reboot, is none. */
  protected override describe(record: SandboxRecord): PodSandbox {
    const sandbox = toSandbox(record);
    return record.holder !== undefined && isAlive(record.holder) ? sandbox : { ...sandbox, state: 'SANDBOX_NOTREADY' };
  }

  protected async prepare(identity: ContainerIdentity, config: ContainerConfig): Promise<ContainerRecord> {
    const { dir, id, sandbox } = identity;
    const image = await this.#images.find(config.image.image);
    if (image === undefined)
      throw new RuntimeError(`failed to create containerd container: image "${config.image.image}": not found`);
    await this.#use.tell([...this.#imagesInUse(), image.id]);
    const launch = await this.#launch(dir, sandbox, config, image);
    const groups = this.#cgroups === undefined ? [] : makeGroups(this.#cgroups, id, config.resources);
    for (const folder of ['root', 'work', 'upper', 'upper/proc', 'upper/dev', 'upper/sys'])
      mkdirSync(join(dir, folder), { mode: 0o755 });
    if (launch.ownDevDir !== undefined) {
      mkdirSync(launch.ownDevDir, { mode: 0o755 });
      layOutDevices(launch.ownDevDir);
      if (launch.security.privileged && !launch.userNamespace.nested) await copyHostDevices(launch.ownDevDir);
    }
    writeFileSync(join(dir, 'fstab.root'), rootMounts(launch, existsSync));
    writeFileSync(join(dir, 'fstab.volumes'), volumeMounts(launch));
    writeFileSync(join(dir, 'launch'), launchScript(launch), { mode: 0o600 });
    const pipes = config.tty ? [] : ['out', 'err', 'done', ...(config.stdin ? ['in'] : [])];
    writeFileSync(
      join(dir, 'parent'),
      `pipes='${pipes.join(' ')}'\nstdin=${config.stdin ? 'yes' : ''}\ncgroup=${quote(groups.join(' '))}\noom=${config.resources.oomScoreAdj}\ntied=${tiedMounts(launch).length > 0 ? 'yes' : ''}\n`,
    );
    const { StopSignal } = image.config;
    return {
      ...commonRecord(identity, config, this.options),
      imageRef: toImage(image).ref,
      imageId: image.id,
      groups,
      argv: [
        ...['/bin/sh', launchFile('enter.sh'), dir],
        ...this.#joinPod(sandbox, id, config.targetId),
        ...['/bin/sh', launchFile('container.sh'), dir],
      ],
      env: { PATH: process.env['PATH'] ?? pathDefault, [containerIdVariable]: id },
      cwd: '/',
      ...(StopSignal !== undefined && { stopSignal: signalName(StopSignal) }),
    };
  }

  override async execSync(containerId: string, command: readonly string[], timeoutMs: number): Promise<ExecResult> {
    return withProgram(command, await super.execSync(containerId, command, timeoutMs));
  }

  protected inContainer({ dir, process: main }: ContainerProcess, command: readonly string[], tty: boolean): Command {
    if (main === undefined) throw new RuntimeError('the container does not run');
    const target = ['--target', String(main.pid), '--mount', '--uts', '--ipc', '--net', '--pid', '--cgroup', '--root', '--wd'];
    return {
      argv: ['/bin/sh', launchFile('exec.sh'), dir, tty ? 'TERM=xterm' : '', target.join(' '), ...command],
      cwd: '/',
      env: { PATH: process.env['PATH'] ?? pathDefault },
    };
  }

  async #launch(dir: string, sandbox: SandboxRecord, config: ContainerConfig, image: StoredImage): Promise<Launch> {
    const { Entrypoint = [], Cmd = [], Env = [], User = '', WorkingDir = '' } = image.config;
    const { command, args, security } = config;
    const argv = command.length > 0 ? [...command, ...args] : [...Entrypoint, ...(args.length > 0 ? args : Cmd)];
    if (argv.length === 0) throw new RuntimeError('no command specified');
    const { layersDir } = this.#images;
    const folders = image.layers.map((layer) => join(layersDir, layer));
    const user = findUser({
      imageUser: User,
      runAsUser: security.runAsUser,
      runAsGroup: security.runAsGroup,
      supplementalGroups: security.supplementalGroups,
      passwd: readImageFile(folders, 'etc/passwd'),
      group: readImageFile(folders, 'etc/group'),
    });
    checkNonRoot(config, User, user.uid);
    const ofImage = Env.map((entry): [string, string] => {
      const at = entry.indexOf('=');
      return at < 0 ? [entry, ''] : [entry.slice(0, at), entry.slice(at + 1)];
    });
    const env = {
      PATH: pathDefault,
      HOSTNAME: sandbox.hostname,
      HOME: user.home,
      ...(config.tty && { TERM: 'xterm' }),
      ...Object.fromEntries(ofImage),
      ...Object.fromEntries(config.envs.map(({ name, value }) => [name, value])),
    };
    const mounts = await this.#mounts(sandbox, config.mounts);
    const tied = tiedMounts({ mounts });
    for (const { hostPath } of tied) await shareMountOf(hostPath);
    const needsOwnDevices = security.privileged || mounts.some(({ containerPath }) => isForeignDevice(containerPath));
    return {
      dir,
      layers: image.layers,
      layersDir,
      devDir: this.#devDir,
      ownDevDir: needsOwnDevices ? join(dir, 'dev') : undefined,
      argv,
      env,
      cwd: config.workingDir || WorkingDir || '/',
      user,
      security,
      filter: this.#filters.programFor(security),
      mounts,
      mountPoint: tied.length === 0 ? '' : (mountOf(await readMounts(), dir)?.path ?? '/'),
      userNamespace: this.#userNamespace,
    };
  }

  /** With the pod's own files, unless the container brings them. */
  async #mounts({ id, dns }: SandboxRecord, mounts: readonly Mount[]): Promise<Launch['mounts']> {
    const own = ['hostname', ...(dns === undefined ? [] : ['resolv.conf'])].map((name) => {
      return { hostPath: join(this.#sandboxDir(id), name), containerPath: `/etc/${name}`, readOnly: false };
    });
    const taken = new Set(mounts.map(({ containerPath }) => containerPath));
    const table = this.#userNamespace.nested ? await readMounts() : [];
    return [...own.filter(({ containerPath }) => !taken.has(containerPath)), ...mounts].map((mount) => ({
      ...mount,
      isFile: statSync(mount.hostPath, { throwIfNoEntry: false })?.isDirectory() !== true,
      locked: lockedOptions(table, mount.hostPath),
    }));
  }

  /** Leads into the pod's namespaces. A container that has no pid namespace of its own is marked, to find all of its processes again. */
  #joinPod(sandbox: SandboxRecord, containerId: string, targetId: string | undefined): readonly string[] {
    const { holder, hostAddress, hostIpc, hostPid, shareProcesses } = sandbox;
    if (holder === undefined) throw new RuntimeError('the pod has no namespaces');
    const join = [
      ...['nsenter', '--target', String(holder.pid), '--uts'],
      ...(hostIpc ? [] : ['--ipc']),
      ...(hostAddress === undefined ? ['--net'] : []),
    ];
    const joinProcesses = (namespace: string) => [...marked(containerId), ...join, `--pid=${namespace}`, '--no-fork', '--'];
    if (shareProcesses) return joinProcesses(`/proc/${holder.pid}/ns/pid_for_children`);
    if (hostPid) return [...marked(containerId), ...join, '--'];
    if (targetId === undefined) return [...join, '--', 'unshare', '--pid'];
    const target = this.containers.get(targetId);
    if (target?.state === 'CONTAINER_RUNNING' && target.process !== undefined)
      return joinProcesses(`/proc/${target.process.pid}/ns/pid`);
    const why = `container "${targetId}" ${target === undefined ? 'does not exist' : `is not running - in state ${target.state}`}`;
    throw new RuntimeError(`failed to generate container "${containerId}" spec: invalid target container: ${why}`);
  }

  #applyHostPorts(): Promise<void> {
    const runs = ({ state, holder }: SandboxRecord) => state === 'SANDBOX_READY' && holder !== undefined && isAlive(holder);
    return this.#hostPorts.apply(this.sandboxes.list().filter(runs));
  }

  #imagesInUse(): readonly string[] {
    return this.containers.list().flatMap(({ record }) => record.imageId ?? []);
  }

  #sandboxDir(sandboxId: string): string {
    return join(this.options.dir, 'pods', sandboxId);
  }
}

function toImage({ id, repoDigests, repoTags, sizeBytes }: StoredImage): Image {
  return { ref: repoDigests[0] ?? id, sizeBytes, names: [...repoTags, ...repoDigests] };
}

/** `SIGQUIT`, `QUIT` or `3`. */
function signalName(text: string): NodeJS.Signals {
  return (text.startsWith('SIG') ? text : `SIG${text}`) as NodeJS.Signals; // process.kill refuses what is none
}

function messageOf(error: unknown): string {
  const { stderr } = error as { stderr?: string }; // of a child process
  return stderr?.trim() || (error instanceof Error ? error.message : String(error));
}
