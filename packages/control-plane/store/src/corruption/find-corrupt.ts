/** A member's KV hash at the requested revision. */
export interface MemberHash {
  readonly memberId: bigint;
  readonly hash: number;
  /** The member's current revision when it responded. */
  readonly revision: number;
  readonly compactRevision: number;
}

export interface Comparison {
  /** The leader's hash, at the revision that was requested from all members. */
  readonly own: MemberHash;
  /** The other members' KV hashes. Members that did not respond or have not reached the revision are omitted. */
  readonly peers: readonly MemberHash[];
  /** The leader's revisions after all peers responded. No healthy member can be ahead of them. */
  readonly later: { readonly revision: number; readonly compactRevision: number };
  /** Total number of members. */
  readonly members: number;
}

/**
 * Finds the corrupt members: those ahead of the leader, and those whose hash differs from the
 * majority's.
 * @returns member IDs, including 0n if the hashes differ and none has a majority
 */
export function findCorrupt({ own, peers, later, members }: Comparison): readonly bigint[] {
  const ahead = peers.filter((peer) => peer.revision > later.revision || peer.compactRevision > later.compactRevision);
  // Hashes are comparable only at the same compact revision.
  const comparable = [own, ...peers.filter((peer) => peer.compactRevision === own.compactRevision && !ahead.includes(peer))];
  const votes = new Map<number, number>();
  for (const { hash } of comparable) votes.set(hash, (votes.get(hash) ?? 0) + 1);
  const ids = ahead.map(({ memberId }) => memberId);
  if (votes.size === 1) return ids;
  const [right] = [...votes].find(([, count]) => count > members / 2) ?? [];
  if (right === undefined) return [...ids, 0n];
  return [...ids, ...comparable.filter(({ hash }) => hash !== right).map(({ memberId }) => memberId)];
}
