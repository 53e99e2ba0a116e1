import type { StateMachine } from '../member.js';
import { formatId, isId, parseId } from '../membership/ids.js';
import type { MemberNode } from '../node/member-node.js';
import { inSyncPath } from '../node/membership-changes.js';
import type { PeerEndpoints } from '../transport/peer-listener.js';
import { type DescribedCluster, membersPath, replacePath } from './describe-cluster.js';

type AnyMember = MemberNode<StateMachine<unknown>>;

/**
 * The peer endpoints for members that join.
 * @param isManaged also lets a member that has lost its data replace itself
 */
export function memberEndpoints(member: () => AnyMember, isManaged: boolean): PeerEndpoints {
  const replace = async (query: URLSearchParams) => {
    const id = query.get('id');
    await member().replaceMember(query.get('peerURLs')?.split(',') ?? [], isId(id) ? parseId(id) : undefined);
    return describeCluster(member());
  };
  return {
    [membersPath]: async () => describeCluster(member()),
    [inSyncPath]: (query) => member().changes.answerInSync(query),
    ...(isManaged && { [`POST ${replacePath}`]: replace }),
  };
}

export function describeCluster(member: AnyMember): DescribedCluster {
  const { clusterId, formerClusters, hasLeader } = member.guard.hello();
  const members = member.members().map(({ id, name, peerUrls: peerURLs, clientUrls: clientURLs, isLearner }) => ({
    id: formatId(id),
    name,
    peerURLs,
    clientURLs,
    isLearner,
    hasConnected: member.guard.hasMet(id),
  }));
  return { clusterId, formerClusters, hasLeader: hasLeader && members.length > 0, members };
}
