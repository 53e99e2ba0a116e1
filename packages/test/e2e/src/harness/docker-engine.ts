import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { eventually, findProgram, onHostNetwork, ownCpuCgroup } from '@flotilla/testing';
import { output } from './command.ts';

const stopMs = 60_000;
/** Host paths that dockerd and containerd create regardless of their flags, and that therefore need cleaning up. */
const fixedPaths = ['/etc/docker/key.json', '/opt/containerd', '/run/docker'];

interface EngineOptions {
  /** The cgroup below which the containers run; by default the one with this test's share of the CPU. */
  readonly cgroupParent?: string;
  /** The engine's program on PATH. */
  readonly dockerd?: string;
  readonly containerdImageStore?: boolean;
  /** The host of a registry without TLS that stands in for Docker Hub. */
  readonly mirror?: string;
  /** Further settings of `daemon.json`. */
  readonly settings?: object;
}

/** A private Docker engine with its data in a temporary directory. */
export class DockerEngine {
  readonly #directory = mkdtempSync(join(tmpdir(), 'flotilla-docker-'));
  readonly #cgroup = basename(this.#directory);
  readonly #created = fixedPaths.filter((path) => !existsSync(path));
  readonly #cgroupParent: string;
  readonly #dockerd: string;
  readonly #mirror: string | undefined;
  #daemon: ChildProcess | undefined;
  #hasOwnDisk = false;
  readonly dataDirectory = join(this.#directory, 'data');
  /** Points the `docker` command to this engine and to the Compose and Buildx plugins on PATH. */
  readonly env = {
    DOCKER_HOST: `unix://${join(this.#directory, 'docker.sock')}`,
    DOCKER_CONFIG: join(this.#directory, 'client'),
  };

  constructor({
    cgroupParent = ownCpuCgroup(),
    dockerd = 'dockerd',
    containerdImageStore = false,
    mirror,
    settings,
  }: EngineOptions = {}) {
    this.#cgroupParent = cgroupParent;
    this.#dockerd = dockerd;
    this.#mirror = mirror;
    const config = {
      ...settings,
      ...(containerdImageStore && { features: { 'containerd-snapshotter': true } }),
      ...(mirror !== undefined && { 'registry-mirrors': [`http://${mirror}`] }),
    };
    writeFileSync(join(this.#directory, 'daemon.json'), JSON.stringify(config));
    this.usePlugins({ compose: 'docker-compose', buildx: 'docker-buildx' });
    this.#raiseCpuShares();
  }

  /** Selects the programs on PATH that `docker compose` and `docker buildx` run. */
  usePlugins(programs: { readonly compose: string; readonly buildx: string }): void {
    const plugins = join(this.env.DOCKER_CONFIG, 'cli-plugins');
    rmSync(plugins, { recursive: true, force: true });
    mkdirSync(plugins, { recursive: true });
    for (const [name, program] of Object.entries(programs)) symlinkSync(findProgram(program)!, join(plugins, `docker-${name}`));
  }

  /** On cgroup v1, all containers together would otherwise get as much CPU time as one process beside them. */
  #raiseCpuShares(): void {
    if (!existsSync('/sys/fs/cgroup/cpu/cpu.shares')) return;
    const directory = join('/sys/fs/cgroup/cpu', this.#cgroupParent, this.#cgroup);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'cpu.shares'), '3072');
  }

  /** Gives the engine a file system of 8 GiB, like that of `TestMachines.useBlockDevice`. Call it before `start`. */
  async useSmallDisk(): Promise<void> {
    const script = 'mkdir "$0"; mkfs.ext4 -q "$0.img" 8G; mount -o loop "$0.img" "$0"';
    await output('sh', ['-ec', script, this.dataDirectory]);
    this.#hasOwnDisk = true;
  }

  /** Limits the memory of all containers together. */
  limitMemory(bytes: number): void {
    const isV1 = existsSync('/sys/fs/cgroup/memory/memory.limit_in_bytes');
    const directory = join('/sys/fs/cgroup', isV1 ? 'memory' : '', this.#cgroupParent, this.#cgroup);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, isV1 ? 'memory.limit_in_bytes' : 'memory.max'), String(bytes));
  }

  /**
   * Starts or restarts the engine; images and the build cache persist.
   * @param network `host` is for builds that download packages, and changes no network setting; `test` is for running containers
   */
  async start(network: 'host' | 'test'): Promise<void> {
    await this.#stop();
    const path = (name: string): string => join(this.#directory, name);
    const flags = [
      `--config-file=${path('daemon.json')}`,
      `--data-root=${this.dataDirectory}`,
      `--exec-root=${path('exec')}`,
      `--pidfile=${path('pid')}`,
      `--host=${this.env.DOCKER_HOST}`,
      '--exec-opt=native.cgroupdriver=cgroupfs',
      `--cgroup-parent=${this.#cgroupParent}/${this.#cgroup}`,
      '--bridge=none', // Compose creates its own
    ];
    const [command, args] =
      network === 'host'
        ? onHostNetwork(this.#dockerd, [...flags, '--iptables=false', '--ip-forward=false'])
        : [this.#dockerd, flags];
    const log = openSync(path('log'), 'a');
    // Run dockerd in its own mount namespace, so that its mounts disappear when it exits.
    this.#daemon = spawn('unshare', ['--mount', command, ...args], { stdio: ['ignore', log, log] });
    closeSync(log);
    try {
      await eventually('the engine responds', () => output('docker', ['version'], { env: this.env }));
    } catch (error) {
      throw new Error(`dockerd failed to start: ${readFileSync(path('log'), 'utf8').slice(-1_000)}`, { cause: error });
    }
  }

  /** Turns a local image with the name of an official one into a pull from Docker Hub. It needs the option `mirror`. */
  async pullFromHub(name: string): Promise<void> {
    const mirrored = `${this.#mirror}/library/${name}`;
    const script = `docker tag ${name} ${mirrored}; docker push ${mirrored}; docker rmi ${name} ${mirrored}; docker pull ${name}`;
    await output('sh', ['-ec', script], { env: this.env, timeoutMs: 240_000 });
  }

  /** Stops the engine and deletes its data. */
  async remove(): Promise<void> {
    await this.#stop();
    if (this.#hasOwnDisk) await eventually('the disk is unmounted', () => output('umount', [this.dataDirectory]));
    for (const path of [this.#directory, ...this.#created]) rmSync(path, { recursive: true, force: true });
    const cgroups = ['/sys/fs/cgroup', '-ignore_readdir_race', '-depth', '-path', `*/${this.#cgroup}*`, '-type', 'd'];
    await eventually('the cgroups are removed', () => output('find', [...cgroups, '-delete']));
  }

  async #stop(): Promise<void> {
    const daemon = this.#daemon;
    if (daemon === undefined || !daemon.kill('SIGTERM')) return;
    const timer = setTimeout(() => daemon.kill('SIGKILL'), stopMs);
    await once(daemon, 'exit');
    clearTimeout(timer);
  }
}
