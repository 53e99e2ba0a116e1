import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  type Cluster,
  certificateNames,
  controlsOtherHosts,
  hostProcesses,
  kubeconfigNames,
  loadbalancerHost,
  writePrivate,
} from '@flotilla/cluster';
import { closeToOthers } from '@flotilla/system';

const pair = (name: string): string[] => [`${name}.crt`, `${name}.key`];

/** The credentials that every host gets, for the health checks of its process supervisor. */
const onEveryHost = [`${certificateNames.ca}.crt`, ...pair(certificateNames.healthClient)];
/** The administrator's credentials. They go to the control plane hosts, as with kubeadm. */
const onControlPlanes = [kubeconfigNames.admin, kubeconfigNames.adminExternal, ...pair(certificateNames.storeClient)];

/** The credential files that a host needs, derived from its processes' flags to avoid maintaining a second list. */
function filesOf(cluster: Cluster, host: string): ReadonlySet<string> {
  const paths = { pki: '/pki', data: '/data' };
  const values = hostProcesses(cluster, host, paths).flatMap(({ args }) => args.map((arg) => arg.slice(arg.indexOf('=') + 1)));
  return new Set([
    ...values.filter((value) => dirname(value) === paths.pki).map((path) => basename(path)),
    ...onEveryHost,
    `${certificateNames.supervisorCa}.crt`,
    ...pair(certificateNames.supervisor(host)),
    ...(controlsOtherHosts(cluster, host) ? pair(certificateNames.supervisorClient) : []),
    ...(cluster.controlPlanes.some(({ name }) => name === host) ? onControlPlanes : []),
  ]);
}

/**
 * Copies the files of `pkiDir` that each host needs to `hostsDir/HOST`.
 * @returns how many files were written
 */
export function distributeCredentials(pkiDir: string, hostsDir: string, cluster: Cluster): number {
  const hosts = new Set([loadbalancerHost, ...[...cluster.controlPlanes, ...cluster.nodes].map(({ name }) => name)]);
  const files = readdirSync(pkiDir);
  let written = 0;
  for (const host of hosts) {
    const needed = filesOf(cluster, host);
    for (const file of files.filter((name) => needed.has(name))) {
      const text = readFileSync(join(pkiDir, file), 'utf8');
      const target = join(hostsDir, host, file);
      if (existsSync(target) && readFileSync(target, 'utf8') === text) continue;
      writePrivate(target, text);
      written++;
    }
    // Docker creates a volume open to everyone, and the host mounts it read-only.
    closeToOthers(join(hostsDir, host));
  }
  return written;
}
