import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Container, isComposePod, type Pod } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';
import type { Mount } from '@flotilla/runtimes';
import { hostsFile } from '../network/hosts-file.ts';
import { terminationMessageFile } from '../status/termination-messages.ts';
import type { ContainerSetup } from './container-starter.ts';

const terminationMessagePathDefault = '/dev/termination-log';

/**
 * Creates the kubelet-managed files of a container: `/etc/hosts` and the termination message file.
 */
export async function kubeletMounts(
  podDir: string,
  pod: Pod,
  container: Container,
  { sandbox, attempt }: ContainerSetup,
  clusterDomain: string,
): Promise<Mount[]> {
  await mkdir(podDir, { recursive: true, mode: 0o755 });
  const message = terminationMessageFile(podDir, container.name, attempt);
  await mkdir(join(podDir, 'containers', container.name), { recursive: true, mode: 0o755 });
  await writeFile(message, '');
  await chmod(message, 0o666); // overrides the umask: the container may run as any user
  const containerPath = resolve('/', container.terminationMessagePath || terminationMessagePathDefault);
  const mounts: Mount[] = [{ hostPath: message, containerPath, readOnly: false, selinuxRelabel: true }];
  if ((container.volumeMounts ?? []).some(({ mountPath }) => resolve('/', mountPath) === '/etc/hosts')) return mounts;
  const hostsOfNode =
    pod.spec.hostNetwork === true ? ((await readFile('/etc/hosts', 'utf8').catch(ignoreCodes('ENOENT'))) ?? '') : '';
  const hosts = join(podDir, 'etc-hosts');
  await writeFile(hosts, hostsFile(pod, sandbox.ips, clusterDomain, hostsOfNode), { mode: 0o644 });
  // Docker's `read_only` covers this file, unlike Kubernetes'.
  const readOnly = isComposePod(pod) && container.securityContext?.readOnlyRootFilesystem === true;
  return [...mounts, { hostPath: hosts, containerPath: '/etc/hosts', readOnly, selinuxRelabel: true }];
}
