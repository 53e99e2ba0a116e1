import { join } from 'node:path';
import { silentLogger } from '@flotilla/base';
import { ApiClient, loadKubeconfig } from '@flotilla/client';
import { kubeconfigNames, type StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock, systemRandom } from '@flotilla/process';

interface ControlPlane {
  readonly host: string;
  /** The URLs of its API servers. */
  readonly servers: readonly [string, ...string[]];
}

/** @returns undefined on a worker, and on a control plane that was retired */
export function findControlPlane(state: StateDir): ControlPlane | undefined {
  const [first, ...others] = state.load()?.specs.filter(({ component }) => component === 'apiserver') ?? [];
  return (
    first && { host: first.host, servers: [`https://${first.address}`, ...others.map(({ address }) => `https://${address}`)] }
  );
}

export function controlPlaneOf(state: StateDir): ControlPlane {
  const plane = findControlPlane(state);
  if (plane === undefined)
    throw new ConfigError(`${state.root} contains no control plane; run this command on one, or check --state-dir`);
  return plane;
}

export async function openAsAdmin({ pki }: StateDir, servers: readonly string[]): Promise<ApiClient> {
  const connection = await loadKubeconfig(join(pki, kubeconfigNames.admin), { servers });
  return new ApiClient({ connection, clock: systemClock, random: systemRandom, log: silentLogger, userAgent: 'flotilla-alerts' });
}
