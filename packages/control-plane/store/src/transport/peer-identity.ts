import type { IncomingHttpHeaders } from 'node:http';
import { type Hello, parseHello } from '../membership/hello.js';
import { formatId, isId } from '../membership/ids.js';

/**
 * Carries a `Hello` in the request for a peer connection, and in a refusal. In an accepting response, it shows that
 * the member reads later hellos from text frames. Earlier releases neither send nor read it.
 */
export const helloHeader = 'x-flotilla-hello';

export function identityHeaders(hello: Hello, to: bigint): Record<string, string> {
  return {
    'x-etcd-cluster-id': hello.clusterId,
    'x-server-from': hello.memberId,
    'x-raft-to': formatId(to),
    [helloHeader]: JSON.stringify(hello),
  };
}

/** @returns undefined if the headers identify no member */
export function helloOf(headers: IncomingHttpHeaders): Hello | undefined {
  const { [helloHeader]: hello, 'x-etcd-cluster-id': clusterId, 'x-server-from': memberId } = headers;
  if (typeof hello === 'string') return parseHello(hello);
  if (!isId(clusterId) || !isId(memberId)) return undefined;
  return { clusterId, memberId, formerClusters: [], hasLeader: false, timelines: {} };
}
