import { isDeepStrictEqual } from 'node:util';
import type { Cluster, ProcessSpec } from '@flotilla/cluster';

/**
 * Whether a running process can stand for a newly configured one. Two flags are not worth an interruption: the
 * store needs `--moved-peers` only to start, and with the node load balancer, the gateway publishes its Service's addresses.
 */
export function isSameProcess(a: ProcessSpec, b: ProcessSpec, { hasNodeLoadBalancer }: Cluster): boolean {
  const ignoredFlags = ['--moved-peers='];
  if (hasNodeLoadBalancer) ignoredFlags.push('--publish-addresses=');
  const isIgnored = (arg: string) => ignoredFlags.some((flag) => arg.startsWith(flag));

  const comparable = ({ name, args }: ProcessSpec) => [name, ...args.filter((arg) => !isIgnored(arg))];
  return a.configuration === b.configuration && isDeepStrictEqual(comparable(a), comparable(b));
}
