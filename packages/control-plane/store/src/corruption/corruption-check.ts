import { type Cancel, type Clock, ConfigError, errorMessage, type Logger } from '@flotilla/base';
import type { HashResult, MvccStore } from '@flotilla/mvcc';
import type { Alarms } from '../alarms.js';
import type { ClusterMember, Member } from '../member.js';
import { formatId } from '../membership/ids.js';
import { findCorrupt, type MemberHash } from './find-corrupt.js';

/** The path at which a member serves its KV hash. It is on the peer listener, so callers need no etcd user or client URL. */
export const hashPath = '/members/hashkv';

export interface CorruptionCheckOptions {
  readonly member: Member<MvccStore>;
  readonly alarms: Pick<Alarms, 'raise'>;
  /**
   * GETs a path from another member's peer listener.
   * @returns the parsed JSON response
   */
  readonly ask: (member: ClusterMember, path: string) => Promise<unknown>;
  readonly log: Logger;
}

/** Handles `GET /members/hashkv?revision=…&cluster=…`. A member of another cluster differs without being corrupt. */
export async function handleHashRequest(store: MvccStore, clusterId: bigint, query: URLSearchParams): Promise<HashResult> {
  if ((query.get('cluster') ?? formatId(clusterId)) !== formatId(clusterId)) throw new Error('cluster ID mismatch');
  return store.hash(Number(query.get('revision') ?? 0));
}

/**
 * `--experimental-corrupt-check-time`: while this member is the leader, periodically compares the
 * members' KV hashes and raises the CORRUPT alarm for members that differ.
 */
export function startCorruptionChecks(options: CorruptionCheckOptions, intervalMs: number, clock: Clock): Cancel {
  let stopped = false;
  let leading = false;
  let cancel: Cancel = () => {};
  const again = () => {
    cancel = clock.after(intervalMs, () => {
      (leading ? checkMembers(options) : Promise.resolve())
        .catch((error: unknown) => options.log.warn({ err: error }, 'corruption check failed to complete'))
        .finally(() => {
          if (!stopped) again();
        });
    });
  };
  again();
  const cancelLeadership = options.member.onLeadership((leadership) => {
    leading = leadership.leading;
  });
  return () => {
    stopped = true;
    cancel();
    cancelLeadership();
  };
}

/**
 * Runs one corruption check.
 * @throws StoreError if this member cannot confirm its leadership
 */
export async function checkMembers(options: CorruptionCheckOptions): Promise<void> {
  const { member, alarms, log } = options;
  const { store } = member;
  const own = await localMemberHash(member);
  const peers = await fetchPeerHashes(options, own.revision);
  await member.linearizable();
  const later = { revision: store.revision, compactRevision: (await store.hash()).compactRevision };
  const corrupt = findCorrupt({ own, peers, later, members: member.members().length });
  for (const id of corrupt) {
    const hashes = [own, ...peers].map(({ memberId, hash }) => `${formatId(memberId)}: ${hash}`);
    log.error(
      { member: formatId(id), revision: own.revision, hashes },
      'data inconsistency between members; replace the corrupt member',
    );
    await alarms.raise('corrupt', id);
  }
  log.info({ 'number-of-peers-checked': peers.length }, 'finished peer corruption check');
}

/**
 * `--experimental-initial-corrupt-check`: compares this member's KV hash with its peers' before it
 * serves clients. Unreachable peers are skipped.
 * @throws ConfigError if the hashes differ
 */
export async function checkInitially(options: Omit<CorruptionCheckOptions, 'alarms'>): Promise<void> {
  const own = await localMemberHash(options.member);
  const peers = await fetchPeerHashes(options, own.revision);
  const comparable = peers.filter(({ compactRevision }) => compactRevision === own.compactRevision);
  if (comparable.some(({ hash }) => hash !== own.hash)) {
    throw new ConfigError(`checkInitialHashKV failed: ${formatId(own.memberId)} found data inconsistency with peers`);
  }
  options.log.info({ 'number-of-peers-checked': comparable.length }, 'initial corruption checking passed; no corruption');
}

export async function localMemberHash({ id: memberId, store }: Member<MvccStore>): Promise<MemberHash> {
  return { ...(await store.hash()), memberId };
}

/** Returns the hashes of the other members that have reached `revision` and respond. */
export async function fetchPeerHashes(
  { member, ask, log }: Pick<CorruptionCheckOptions, 'member' | 'ask' | 'log'>,
  revision: number,
): Promise<readonly MemberHash[]> {
  const others = member.members().filter(({ id }) => id !== member.id);
  const answers = others.map(async (other): Promise<MemberHash[]> => {
    try {
      const answer = await ask(other, `${hashPath}?revision=${revision}&cluster=${formatId(member.clusterId)}`);
      // The cast is safe, because the peer builds its response with `handleHashRequest`.
      return [{ ...(answer as HashResult), memberId: other.id }];
    } catch (error) {
      log.warn({ peer: formatId(other.id), revision, reason: errorMessage(error) }, 'cannot fetch hash from remote peer');
      return [];
    }
  });
  return (await Promise.all(answers)).flat();
}
