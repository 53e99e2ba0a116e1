import { join } from 'node:path';
import type { StoredImage } from '@flotilla/images';
import { writeJson } from '../../local/container-files.js';
import { markOf } from '../../local/container-mark.js';
import type { ContainerIdentity } from '../../local/local-runtime.js';
import { checkNonRoot } from '../../non-root.js';
import { podCgroupPath } from '../../pod-cgroups.js';
import type { ContainerConfig } from '../../runtime.js';
import type { NodeSetup } from '../node-setup.js';
import { capabilitiesOf } from '../oci/capabilities.js';
import { containerSpec, type SpecConfig } from '../oci/container-spec.js';
import { configFile, type Namespace, type Spec } from '../oci/spec.js';
import { appArmorProfile } from './apparmor.js';
import { hostDevices } from './devices.js';
import { findUser } from './image-user.js';
import { mountRootfs, readAccountFile } from './rootfs.js';
import { readSeccompProfile } from './seccomp-profile.js';
import { relabel, seLinuxLabels } from './selinux.js';
import { imageVolumes, resolveMounts } from './volumes.js';

export interface BundleRequest extends ContainerIdentity {
  readonly config: SpecConfig & Pick<ContainerConfig, 'mounts' | 'warn'>;
  readonly image: StoredImage;
  readonly namespaces: readonly Namespace[];
  readonly layersDir: string;
  /** Holds the `Localhost` seccomp profiles. */
  readonly seccompDir: string;
}

/** Turns a container's directory into an OCI bundle: a mounted root file system and `config.json`. After a failure the caller unmounts. */
export async function createBundle(request: BundleRequest, { host, features }: NodeSetup): Promise<Spec> {
  const { id, dir, sandbox, config, image, namespaces } = request;
  const { security, warn = () => {} } = config;
  const seLinux = features.seLinux ? seLinuxLabels(security, sandbox.podUid) : undefined;
  const rootfs = await mountRootfs(dir, { dir: request.layersDir, names: image.layers }, host, seLinux?.mount);
  const imageUser = image.config.User ?? '';
  const accounts = { passwd: readAccountFile(rootfs, '/etc/passwd'), group: readAccountFile(rootfs, '/etc/group') };
  const user = findUser({ ...security, ...accounts, imageUser });
  checkNonRoot(config, imageUser, user.uid);
  const mounts = await resolveMounts([...(await imageVolumes(dir, image.config, config.mounts)), ...config.mounts], host, warn);
  if (seLinux !== undefined) await relabel(mounts, seLinux.mount);
  const localSeccomp =
    security.seccomp.type === 'Localhost' && !security.privileged
      ? readSeccompProfile(
          join(request.seccompDir, security.seccomp.localhost),
          host.arch,
          capabilitiesOf(security, host).granted,
        )
      : undefined;
  const { spec, warnings } = containerSpec(
    {
      ...{ config, user, mounts, namespaces, seLinux, localSeccomp },
      image: image.config,
      hostname: sandbox.hostname,
      cgroup: join(podCgroupPath(sandbox), id),
      devices: security.privileged && !host.rootless ? hostDevices() : [],
      appArmorProfile: appArmorProfile(security, features.appArmor),
      mark: sharesPids(namespaces) ? markOf(id) : undefined,
    },
    host,
  );
  for (const warning of warnings) warn(warning);
  writeJson(dir, configFile, spec);
  return spec;
}

/** Whether the container's processes can outlive its main process. */
export function sharesPids(namespaces: readonly Namespace[]): boolean {
  return !namespaces.some(({ type, path }) => type === 'pid' && path === undefined);
}
