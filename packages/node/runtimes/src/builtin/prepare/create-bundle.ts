import { renameSync } from 'node:fs';
import { join } from 'node:path';
import type { StoredImage } from '@flotilla/images';
import { writeJson } from '../../local/container-files.ts';
import { containerMarkOf } from '../../local/container-mark.ts';
import type { ContainerIdentity } from '../../local/local-runtime.ts';
import { removeTree } from '../../pinned/walk-tree.ts';
import { podCgroupPath } from '../../pod-cgroups.ts';
import type { ContainerConfig } from '../../runtime.ts';
import { detachMounts } from '../engines.ts';
import type { NodeSetup } from '../node-setup.ts';
import { capabilitiesOf } from '../oci/capabilities.ts';
import { withExactLimits } from '../oci/compose-limits.ts';
import { containerSpec, type SpecConfig } from '../oci/container-spec.ts';
import type { ResolvedMount } from '../oci/mounts.ts';
import { configFile, type Namespace, rootfsName, type Spec, stagedPath } from '../oci/spec.ts';
import { appArmorProfile } from './apparmor.ts';
import { containerUser } from './container-user.ts';
import { hostDevices } from './devices.ts';
import { MountStage } from './id-mapped-mounts.ts';
import { mountImageVolumes } from './image-mounts.ts';
import { withPluginDevices } from './plugin-devices.ts';
import { addDockerFiles, mountRootfs, readAccountFile, writableName } from './rootfs.ts';
import { readSeccompProfile } from './seccomp-profile.ts';
import { relabel, seLinuxLabels } from './selinux.ts';
import { copyDeclaredVolumes, createTmpfsMountPoints, fillVolumes, resolveMounts } from './volumes.ts';

export interface BundleRequest extends ContainerIdentity {
  readonly config: SpecConfig & Pick<ContainerConfig, 'mounts' | 'devices' | 'warn' | 'warnOfLimit'>;
  readonly image: StoredImage;
  /** The images of the container's image volumes, by reference. */
  readonly volumeImages?: ReadonlyMap<string, StoredImage>;
  readonly namespaces: readonly Namespace[];
  /** The bundle of the container's previous run, whose writable layer it takes over. */
  readonly previousDir?: string | undefined;
  readonly layersDir: string;
  /** Holds the `Localhost` seccomp profiles. */
  readonly seccompDir: string;
}

/** Turns a container's directory into an OCI bundle: a mounted root file system and `config.json`. After a failure the caller unmounts. */
export async function createBundle(request: BundleRequest, node: NodeSetup): Promise<Spec> {
  const { host, features } = node;
  const { id, dir, sandbox, config, image, namespaces, previousDir } = request;
  const { security, warn = () => {} } = config;
  const seLinux = features.seLinux ? seLinuxLabels(security, sandbox.podUid) : undefined;

  const idRange = sandbox.userNamespace;
  const userNamespace = namespaces.find(({ type }) => type === 'user')?.path;
  const stage = userNamespace === undefined ? undefined : await MountStage.create(dir, userNamespace);
  const layersDir = (await stage?.add('layers', request.layersDir, true)) ?? request.layersDir;
  const layers = { dir: layersDir, names: image.layers, rootId: idRange?.hostId };
  const mountLayers = (isDurable: boolean) => mountRootfs(dir, { ...layers, isDurable }, host, seLinux?.mount);
  const rootfs = await mountLayers(config.compose?.keepsFiles === true && previousDir === undefined);

  const imageUser = image.config.User ?? '';
  const accounts = { passwd: readAccountFile(rootfs, '/etc/passwd'), group: readAccountFile(rootfs, '/etc/group') };
  const user = containerUser(config, { ...accounts, imageUser });
  await fillVolumes(rootfs, config, idRange?.hostId ?? 0);
  if (idRange === undefined && config.compose !== undefined) {
    createTmpfsMountPoints(rootfs, config.compose);
    addDockerFiles(rootfs);
  }

  const images = request.volumeImages ?? new Map();
  const fromImages = [
    ...(await copyDeclaredVolumes(dir, image.config, config.mounts)),
    ...(await mountImageVolumes(config.mounts, { bundle: dir, layersDir, images, host, seLinuxLabel: seLinux?.mount })),
  ];

  // The steps above follow paths as root, so they get the image's files alone. Another process of the pod may still hold the
  // previous run's root directory, and could replace a path with a symlink meanwhile.
  if (previousDir !== undefined) {
    await detachMounts(rootfs);
    for (const name of [writableName, 'work']) await removeTree(join(dir, name));
    renameSync(join(previousDir, writableName), join(dir, writableName));
    await mountLayers(true);
  }
  await stage?.add(rootfsName, rootfs, false);

  const fromNode = config.mounts.filter((mount) => mount.image === undefined);
  const resolved = await resolveMounts([...fromImages, ...fromNode], host, warn, stage !== undefined);
  if (seLinux !== undefined) await relabel(resolved, seLinux.mount);
  const mounts = stage === undefined ? resolved : await stageMounts(stage, resolved, fromImages.length);

  const localSeccomp =
    security.seccomp.type === 'Localhost' && !security.privileged
      ? readSeccompProfile(
          join(request.seccompDir, security.seccomp.localhost),
          host.arch,
          capabilitiesOf(security, host).granted,
        )
      : undefined;
  const {
    spec: plain,
    warnings,
    clamped,
  } = containerSpec(
    {
      config,
      user,
      mounts,
      namespaces,
      idRange,
      seLinux,
      localSeccomp,
      image: image.config,
      hostname: sandbox.hostname,
      cgroup: join(podCgroupPath(sandbox), id),
      devices: security.privileged && !host.rootless && idRange === undefined ? hostDevices() : [],
      appArmorProfile: appArmorProfile(security, features.appArmor),
      mark: sharesPids(namespaces) ? containerMarkOf(id) : undefined,
    },
    host,
  );
  for (const warning of warnings) warn(warning);
  for (const warning of clamped) config.warnOfLimit?.(warning);

  const spec = config.devices === undefined ? plain : await withPluginDevices(plain, config.devices, node);
  writeJson(dir, configFile, { ...spec, process: withExactLimits(spec.process) });
  return spec;
}

/**
 * @param mappedCount the number of leading mounts that come from ID-mapped layers, and so already
 *   have the pod's host IDs
 */
async function stageMounts(stage: MountStage, mounts: readonly ResolvedMount[], mappedCount: number): Promise<ResolvedMount[]> {
  const staged: ResolvedMount[] = [];
  for (const [index, mount] of mounts.entries()) {
    await stage.add(String(index), mount.hostPath, index >= mappedCount);
    staged.push({ ...mount, hostPath: join(stagedPath, String(index)) });
  }
  return staged;
}

/** Whether the container's processes can outlive its main process. */
export function sharesPids(namespaces: readonly Namespace[]): boolean {
  return !namespaces.some(({ type, path }) => type === 'pid' && path === undefined);
}
