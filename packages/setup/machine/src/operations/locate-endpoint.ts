import { lookup } from 'node:dns/promises';
import { errorMessage } from '@flotilla/base';
import { type ClusterSettings, splitEndpoint } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { hostsFile } from '../bootstrap/hosts-entry.js';
import type { HostsEntryKeeper } from '../follow/keep-hosts-entry.js';

export interface EndpointLocation {
  readonly addresses: readonly string[];
  /** The `HOST:PORT` at which this machine can already try the endpoint. */
  readonly server: string;
  readonly warnings: readonly string[];
}

export async function resolveEndpoint(endpoint: string): Promise<readonly string[]> {
  const { host } = splitEndpoint(endpoint);
  try {
    return (await lookup(host, { all: true, family: 4 })).map(({ address }) => address);
  } catch (error) {
    throw new ConfigError(`cannot resolve the endpoint ${host} (${errorMessage(error)}); create its DNS record first`);
  }
}

/**
 * Finds where a new endpoint will lead. A name that the machines add to /etc/hosts need not resolve yet.
 * @throws ConfigError if any other name does not resolve
 */
export async function locateEndpoint(next: ClusterSettings, keeper: HostsEntryKeeper): Promise<EndpointLocation> {
  const endpoint = next.controlPlaneEndpoint;
  const entry = await keeper.entryToAdd(next);
  if (entry === undefined) return { addresses: await resolveEndpoint(endpoint), server: endpoint, warnings: [] };

  const warning = `${entry.domain} does not resolve here, so each machine that lacks the name points it at an API server in ${hostsFile}; outside the cluster, use a control plane's address`;
  return { addresses: [entry.address], server: `${entry.address}:${splitEndpoint(endpoint).port}`, warnings: [warning] };
}
