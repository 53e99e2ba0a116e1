import { mkdir, realpath, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Container, Pod } from '@flotilla/api';
import { type Clock, defined, errorMessage } from '@flotilla/base';
import type { EnvEntry, Mount } from '@flotilla/runtimes';
import { unmountBelow } from '@flotilla/runtimes';
import { expand } from '../pods/expansion.js';
import { podUid } from '../pods/pod-state.js';
import type { ClaimedVolumes, SourcedVolume } from './claims.js';
import type { CsiVolumes } from './csi/csi-volumes.js';
import { giveToGroup } from './ownership.js';
import { type PayloadContext, VolumeError, VolumePending } from './payload.js';
import { emptyDir } from './plugins/empty-dir.js';
import { volumePlugins } from './plugins/index.js';
import { local } from './plugins/local.js';
import type { SetUpContext } from './plugins/plugin.js';
import { resolveSubPath } from './sub-path.js';

export { VolumeError, VolumePending } from './payload.js';

export interface VolumeManagerOptions {
  /** `<root-dir>/pods`: one folder per pod, as in Kubernetes (`<uid>/volumes/kubernetes.io~configmap/<name>`). */
  readonly podsDir: string;
  /** `<root-dir>/logs`: what `/var/log/pods` is in Kubernetes. */
  readonly logsDir: string;
  readonly clock: Clock;
  readonly claims: Pick<ClaimedVolumes, 'sourceOf' | 'forget'>;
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
  async prepare(pod: Pod): Promise<ReadonlyMap<string, string>> {
    const used = usedVolumes(pod.spec);
    const volumes = (pod.spec.volumes ?? []).filter(({ name }) => used.has(name));
    const { claims, context, canMount, hostFolder, rootDir, clock, nodeAllocatable } = this.#options;
    const version = new Date(clock.wallMs()).toISOString().replace(/[-:.TZ]/g, '_');
    const node = { nodeAllocatable: nodeAllocatable(), canMount, hostFolder, rootDir };
    const setUp: SetUpContext = { ...context, ...node, pod, podIp: '', version };
    const paths = new Map<string, string>();
    for (const volume of volumes) {
      try {
        paths.set(volume.name, await this.#prepareOne(await claims.sourceOf(pod, volume), setUp));
      } catch (error) {
        if (error instanceof VolumePending) throw error;
        throw new VolumeError(`MountVolume.SetUp failed for volume "${volume.name}" : ${errorMessage(error)}`);
      }
    }
    return paths;
  }

  /**
   * What a container sees of the volumes, and where.
   * @param env the container's variables, for `subPathExpr`
   * @throws VolumeError
   */
  async mounts(pod: Pod, container: Container, volumes: ReadonlyMap<string, string>, env: readonly EnvEntry[]): Promise<Mount[]> {
    const isReadOnly = (volume: string) =>
      pod.spec.volumes?.some(({ name, persistentVolumeClaim }) => name === volume && persistentVolumeClaim?.readOnly === true) ===
      true;
    const values = new Map(env.map(({ name, value }) => [name, value]));
    const mounts = (container.volumeMounts ?? []).map(
      async ({ name, mountPath, subPath, subPathExpr, readOnly, mountPropagation }) => {
        const path = volumes.get(name);
        if (path === undefined)
          throw new VolumeError(`volume "${name}" of container "${container.name}" does not exist in pod ${pod.metadata.name}`);
        const below =
          subPathExpr !== undefined && subPathExpr !== ''
            ? expand(subPathExpr, (variable) => {
                const value = values.get(variable);
                if (value === undefined) throw new VolumeError(`missing value for ${variable}`);
                return value;
              })
            : (subPath ?? '');
        return {
          hostPath: await resolveSubPath(path, below),
          containerPath: mountPath,
          readOnly: readOnly === true || isReadOnly(name),
          ...(mountPropagation !== undefined &&
            mountPropagation !== 'None' && { propagation: mountPropagation as Mount['propagation'] }),
        };
      },
    );
    const devices = (container.volumeDevices ?? []).map(async ({ name, devicePath }) => {
      const hostPath = await realpath(defined(volumes.get(name), 'validation knows the volumes of a pod'));
      return { hostPath, containerPath: devicePath, readOnly: isReadOnly(name), isDevice: true };
    });
    return Promise.all([...mounts, ...devices]);
  }

  /** Where the logs of the pod's containers go, a folder per container. */
  logDir({ metadata: { namespace, name, uid } }: Pod): string {
    return join(this.#options.logsDir, `${namespace}_${name}_${uid}`);
  }

  /** The pod's own folder, for files that are no volumes. */
  podDir(pod: Pod): string {
    return join(this.#options.podsDir, podUid(pod));
  }

  /** Gives back what other nodes may want, once nothing of the pod runs any more: the pod itself may stay. Idempotent. */
  release(pod: Pod): Promise<void> {
    return this.#options.csi.tearDown(this.podDir(pod));
  }

  /** Removes the pod's volumes and logs. @throws Error when something is still mounted there: nothing is deleted below a mount */
  async remove(pod: Pod): Promise<void> {
    const dir = this.podDir(pod);
    this.#options.claims.forget(pod);
    this.#options.forgetTokens(pod);
    await this.release(pod);
    if (this.#options.canMount) await unmountBelow(dir);
    for (const given of this.#given) if (given.startsWith(dir)) this.#given.delete(given);
    await rm(this.logDir(pod), { recursive: true, force: true });
    await rm(dir, { recursive: true, force: true });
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
    await mkdir(dir, { recursive: true, mode: 0o755 });
    const path = await plugin.setUp(volume, dir, context);
    const once = plugin === emptyDir || plugin === local; // files that pods write, not we
    const group = context.pod.spec.securityContext?.fsGroup;
    if (
      plugin.ownedByPod &&
      volume.isBlock !== true &&
      group !== undefined &&
      context.canMount &&
      (!once || !this.#given.has(dir))
    ) {
      await giveToGroup(path, Number(group), !once);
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
