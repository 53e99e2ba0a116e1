import { readFileSync } from 'node:fs';
import { apiServersFile, type StateDir, writePrivate } from '@flotilla/cluster';
import { pathExists } from '@flotilla/system';

const formerServersMax = 4;

/** `host:port` of the API servers that this node has learned of. */
export function knownApiServers(state: StateDir): readonly string[] {
  return [...readList(state).matchAll(/^server \S+ (\S+:\d+) check/gm)].map(([, address = '']) => address);
}

/**
 * Updates the backends of the node's balancer. Servers that are not listed any more stay as backups, because a control plane that is only
 * switched off leaves the list too. An endpoint that is not itself an API server is the operator's load balancer, and is preferred.
 */
export function recordApiServers(state: StateDir, endpoint: string, current: readonly string[]): void {
  const former = knownApiServers(state).filter((server) => server !== endpoint && !current.includes(server));
  const preferred = current.includes(endpoint) ? current : [endpoint];
  const all = new Set([endpoint, ...current, ...(current.length === 0 ? former : former.slice(0, formerServersMax))]);
  const text = [...all]
    .map((server, i) => `server api-${i} ${server} check${preferred.includes(server) ? '' : ' backup'}\n`)
    .join('');
  if (text !== readList(state)) writePrivate(apiServersFile(state), text);
}

function readList(state: StateDir): string {
  const file = apiServersFile(state);
  return pathExists(file) ? readFileSync(file, 'utf8') : '';
}
