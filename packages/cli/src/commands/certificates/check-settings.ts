import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { apiUrl, type Cluster, certificateNames, composeCommand, kubeconfigNames, kubeconfigValues } from '@flotilla/cluster';
import { readRegistryHosts } from '@flotilla/images';
import { ConfigError } from '@flotilla/process';

/** @throws ConfigError if the cluster was created in another subnet, where its store members would keep looking for each other */
export function refuseSubnetChange(pkiDir: string, cluster: Cluster): void {
  const file = join(pkiDir, kubeconfigNames.admin);
  const server = existsSync(file) ? kubeconfigValues(readFileSync(file, 'utf8')).server : undefined;
  if (!server || server === apiUrl(cluster)) return;
  const prefix = new URL(server).hostname.replace(/\.\d+$/, '');
  throw new ConfigError(
    'cannot change the subnet of an existing cluster, because its store has the addresses of its members. ' +
      `Set SUBNET_PREFIX=${prefix}, or delete the cluster with "${composeCommand(cluster)} down --volumes"`,
  );
}

/** @throws ConfigError if the cluster was created with the other value of `HIGH_AVAILABILITY`, and so with other store members */
export function refuseSizeChange(pkiDir: string, cluster: Cluster): void {
  if (!existsSync(join(pkiDir, kubeconfigNames.admin))) return;
  const members = readdirSync(pkiDir).filter((file) => file.startsWith(certificateNames.storePeer('')) && file.endsWith('.crt'));
  const wasSmall = members.length === 1;
  if (wasSmall === (cluster.controlPlanes.length === 1)) return;
  throw new ConfigError(
    'cannot change the number of control planes of an existing cluster, because each is a member of its store. ' +
      `Set HIGH_AVAILABILITY=${wasSmall ? 0 : 1}, or delete the cluster with "${composeCommand(cluster)} down --volumes"`,
  );
}

/** @throws ConfigError if the registries file is invalid, or if it or a CA file is missing */
export function checkRegistries(path: string): void {
  const hint = 'put it in the directory that CONFIG_DIR names, which the hosts see as /etc/flotilla';
  if (!existsSync(path)) throw new ConfigError(`REGISTRIES_FILE: ${path} does not exist; ${hint}`);
  for (const [host, { ca }] of Object.entries(readRegistryHosts(path)))
    if (ca !== undefined && !existsSync(ca)) throw new ConfigError(`${path}: the CA of ${host}, ${ca}, does not exist; ${hint}`);
}
