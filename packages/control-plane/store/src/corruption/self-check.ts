import { backoffMs, type Cancel, type Clock, errorMessage, type Random } from '@flotilla/base';
import type { MvccStore } from '@flotilla/mvcc';
import type { PeerGuard } from '../admission/peer-guard.js';
import type { Alarms } from '../alarms.js';
import { selfCheckBackoff } from '../limits.js';
import type { Member } from '../member.js';
import { type CorruptionCheckOptions, fetchPeerHashes, localMemberHash } from './corruption-check.js';

export interface SelfCheckOptions extends Pick<CorruptionCheckOptions, 'ask' | 'log'> {
  readonly member: Member<MvccStore> & { readonly guard: Pick<PeerGuard, 'stop'> };
  readonly alarms: Pick<Alarms, 'raise' | 'lower' | 'isUp'>;
}

/**
 * `disputed`: hashes differ, and none has a majority. `unknown`: too few members have a comparable hash.
 */
type Verdict = 'agrees' | 'differs' | 'disputed' | 'unknown';

/** Etcd's member ID for a CORRUPT alarm that blames no member. */
const wholeCluster = 0n;

/** Stops the member before it serves, if the majority has another hash of the same history. */
export async function checkSelfInitially(options: Omit<SelfCheckOptions, 'alarms'>): Promise<void> {
  await compare(options).catch((error: unknown) =>
    options.log.info({ reason: errorMessage(error) }, 'the hashes will be compared later'),
  );
}

/**
 * With `--auto-replace`, each member compares its own hash with the others' once it has caught up, and then at an
 * interval. One that differs from the majority stops, and the rest continue. Without a majority, the CORRUPT alarm
 * stops all writes until there is one.
 */
export function startSelfChecks(
  options: SelfCheckOptions,
  { intervalMs, clock, random }: { readonly intervalMs: number; readonly clock: Clock; readonly random: Random },
): Cancel {
  let cancel: Cancel | undefined;
  let failures = 0;
  const schedule = (verdict: Verdict) => {
    failures = verdict === 'agrees' ? 0 : failures + 1;
    const delayMs = failures === 0 ? intervalMs : Math.min(intervalMs, backoffMs(failures, selfCheckBackoff, random));
    cancel = clock.after(delayMs, async () => {
      const next = await checkSelf(options).catch((error: unknown): Verdict => {
        options.log.debug({ err: error }, 'failed to compare the hashes; will retry');
        return 'unknown';
      });
      if (cancel !== undefined) schedule(next);
    });
  };
  schedule('unknown');
  return () => {
    cancel?.();
    cancel = undefined;
  };
}

export async function checkSelf(options: SelfCheckOptions): Promise<Verdict> {
  const { member, alarms } = options;
  await member.linearizable();
  const verdict = await compare(options);
  if (verdict === 'disputed')
    await alarms.raise(
      'corrupt',
      wholeCluster,
      'the members differ; start the others, or run "flotilla recover" on the one to keep',
    );
  if (verdict === 'agrees' && alarms.isUp('corrupt', wholeCluster)) await alarms.lower('corrupt', wholeCluster);
  return verdict;
}

async function compare(options: Omit<SelfCheckOptions, 'alarms'>): Promise<Verdict> {
  const { member, log } = options;
  const members = member.members();
  if (members.length <= 1) return members.length === 1 ? 'agrees' : 'unknown';
  const own = await localMemberHash(member);
  const voters = new Set(members.filter(({ isLearner }) => !isLearner).map(({ id }) => id));
  const comparable = [own, ...(await fetchPeerHashes(options, own.revision))].filter(
    ({ memberId, compactRevision }) => voters.has(memberId) && compactRevision === own.compactRevision,
  );
  const hashes = comparable.map(({ hash }) => hash);
  const majority = hashes.find((hash) => 2 * hashes.filter((other) => other === hash).length > voters.size);
  if (majority === undefined) return new Set(hashes).size > 1 ? 'disputed' : 'unknown';
  if (majority === own.hash) return 'agrees';
  log.error({ revision: own.revision, hash: own.hash, majority }, "this member's hash differs from the majority's");
  member.guard.stop('inconsistent');
  return 'differs';
}
