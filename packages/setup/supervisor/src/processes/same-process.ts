import { isDeepStrictEqual } from 'node:util';
import type { Cluster, ProcessSpec } from '@flotilla/cluster';

/**
 * Whether a running process can stand for a newly configured one. Two flags are not worth an interruption: the
 * store needs `--moved-peers` only to start, and with the node load balancer, the gateway publishes its Service's addresses.
 */
export function isSameProcess(a: ProcessSpec, b: ProcessSpec, { hasNodeLoadBalancer }: Cluster): boolean {
  const ignored = ['--moved-peers=', ...(hasNodeLoadBalancer ? ['--publish-addresses='] : [])];
  const essence = ({ name, args }: ProcessSpec) => [name, ...args.filter((arg) => !ignored.some((flag) => arg.startsWith(flag)))];
  return a.configuration === b.configuration && isDeepStrictEqual(essence(a), essence(b));
}
