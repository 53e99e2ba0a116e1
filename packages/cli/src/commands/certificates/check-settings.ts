import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { apiUrl, type Cluster, composeCommand, kubeconfigNames, valueInKubeconfig } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';

/** @throws ConfigError if the cluster was created in another subnet, where its store members would keep looking for each other */
export function refuseSubnetChange(pkiDir: string, cluster: Cluster): void {
  const file = join(pkiDir, kubeconfigNames.admin);
  const server = existsSync(file) ? valueInKubeconfig(readFileSync(file, 'utf8'), 'server') : undefined;
  if (!server || server === apiUrl(cluster)) return;
  const prefix = new URL(server).hostname.replace(/\.\d+$/, '');
  throw new ConfigError(
    'cannot change the subnet of an existing cluster, because its store has the addresses of its members. ' +
      `Set SUBNET_PREFIX=${prefix}, or delete the cluster with "${composeCommand(cluster)} down --volumes"`,
  );
}
