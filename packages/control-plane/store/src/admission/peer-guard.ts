import { type Cancel, type Clock, ConfigError, type Logger, type Random } from '@flotilla/base';
import type { RaftNode } from '@flotilla/raft';
import type { ClusterMember } from '../member.js';
import {
  type Conflict,
  findConflict,
  type Hello,
  haveForked,
  type MemberFault,
  type PeerRejection,
} from '../membership/hello.js';
import { formatId, parseId, randomId } from '../membership/ids.js';
import { advance, newTimeline, type Timeline } from '../membership/timeline.js';
import type { MemberStorage } from '../storage/member-storage.js';
import { faultText, type MessageAudience, removedText } from './fault-text.js';
import type { PeerRecords, StoredPeerRecords } from './peer-records.js';

export interface PeerGuardOptions extends MessageAudience {
  readonly raft: RaftNode;
  readonly storage: MemberStorage;
  readonly records: PeerRecords;
  /** The interval at which the timeline advances, and the records are saved and announced. */
  readonly recordMs: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Sends this member's hello to the connected peers. */
  readonly announce: () => void;
  /** Called when `unlistedPeers` has grown. */
  readonly onUnlistedPeer: () => void;
  readonly onFatal: (error: unknown) => void;
}

/**
 * Decides which peers this member exchanges messages with, and stops the member if its own data must not take part.
 * See ADR 26.
 */
export class PeerGuard {
  readonly #options: PeerGuardOptions;
  readonly #id: string;
  readonly #runId: string;
  /** This member's own timeline is here only once it is on disk, because a peer must never know a later one. */
  readonly #timelines = new Map<string, Timeline>();
  /** The members at whose address a working cluster has turned this one away. */
  readonly #turnedAwayBy = new Set<bigint>();
  readonly #unlisted = new Map<bigint, ClusterMember>();
  #recordedCommit: number;
  #isDirty = false;
  #saving: Promise<void> = Promise.resolve();
  /** Resolves once every data directory that this member has heard of is on disk. */
  #savingNewcomers: Promise<void> = Promise.resolve();
  #cancelTimer: Cancel | undefined;
  #fault: MemberFault | undefined;

  constructor(options: PeerGuardOptions) {
    const { storage, records, raft, random } = options;
    this.#options = options;
    this.#id = formatId(storage.identity.memberId);
    this.#runId = formatId(randomId(random));
    this.#recordedCommit = raft.status().committed;
    const { stored } = records;
    if (stored?.clusterId !== formatId(storage.identity.clusterId)) return;
    for (const [id, timeline] of Object.entries(stored.timelines)) this.#timelines.set(id, timeline);
    this.#fault = stored.fault;
  }

  /** @throws ConfigError if an earlier run has stopped this member, or if it cannot save its first records */
  async start(): Promise<void> {
    const { membership, identity } = this.#options.storage;
    if (membership.wasRemoved(identity.memberId)) this.#fault ??= 'removed';
    if (this.#fault !== undefined) throw new ConfigError(faultText(this.#fault, this.#options));
    if (!this.#timelines.has(this.#id)) await this.#save(newTimeline(this.#runId));
    // Peers admit a member without a timeline unchecked, as one of an earlier release.
    if (!this.#timelines.has(this.#id) && this.#needsRecords) throw new ConfigError(unrecorded);
    this.#recordLater();
  }

  async close(): Promise<void> {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    await (this.#isDirty ? this.#save() : this.#saving);
  }

  /** True once the member has found that it must not take part. */
  get isStopped(): boolean {
    return this.#fault !== undefined;
  }

  /** Whether this member has never had a log entry or a snapshot. */
  get isBlank(): boolean {
    const { raft, storage } = this.#options;
    return storage.identity.origin !== 'restored' && !raft.fenced && raft.status().lastIndex <= 1;
  }

  /** Whether a member has ever connected to this one, or to a peer. */
  hasMet(id: bigint): boolean {
    return this.#timelines.has(formatId(id));
  }

  /** Restoring one snapshot twice gives the same IDs, so a peer that was never admitted may speak of the earlier restore. */
  trustsRemovalBy(id: bigint): boolean {
    return this.#options.storage.identity.origin !== 'restored' || this.hasMet(id);
  }

  /** The admitted peers whose addition this member has missed. It must reply to them, because one may be the leader. */
  unlistedPeers(): ClusterMember[] {
    for (const id of this.#unlisted.keys()) if (!this.#isUnlisted(id)) this.#unlisted.delete(id);
    return [...this.#unlisted.values()];
  }

  hello(): Hello {
    const { storage, raft } = this.#options;
    const { membership } = storage;
    for (const id of this.#timelines.keys())
      if (id !== this.#id && membership.wasRemoved(parseId(id))) this.#timelines.delete(id);
    const own = membership.list().find(({ id }) => id === storage.identity.memberId);
    return {
      clusterId: formatId(storage.identity.clusterId),
      memberId: this.#id,
      formerClusters: membership.formerClusters.map(formatId),
      hasLeader: raft.status().leader !== 0n,
      // A hello travels in a header, which allows only ASCII.
      ...(own !== undefined && { peerUrls: own.peerUrls.filter((url) => /^[!-~]+$/.test(url)) }),
      timelines: Object.fromEntries(this.#timelines),
    };
  }

  /**
   * Judges a peer that connects.
   * @param to the member ID that the peer expects at this address
   * @returns undefined if the peer is admitted
   */
  async admit(peer: Hello, to: string): Promise<PeerRejection | undefined> {
    const own = this.hello();
    if (peer.clusterId === own.clusterId) {
      if (this.#options.storage.membership.wasRemoved(parseId(peer.memberId)))
        return haveForked(own, peer)
          ? { ...refusalOf({ kind: 'other-history', blamed: 'neither' }, own, peer), hello: own }
          : { status: 410, message: removedText };
      if (to !== this.#id)
        return { status: 412, message: `request sent was ignored: member ID mismatch (got ${to} want ${this.#id})` };
    }
    const conflict = this.#judge(own, peer);
    if (conflict !== undefined) return { ...refusalOf(conflict, own, peer), hello: own };
    this.#learn(peer);
    await this.#savingNewcomers;
    if (this.isStopped) return { status: 409, message: 'the member has stopped' };
    return this.#wouldForget(peer) ? { status: 409, message: unrecorded } : undefined;
  }

  /**
   * Takes a later hello of an admitted peer. It may be older than what others have reported of that peer.
   * @returns false if the connection must be closed
   */
  heard(peer: Hello): boolean {
    const own = this.hello();
    this.#judge(own, peer);
    if (this.isStopped || haveForked(own, peer)) return false;
    this.#learn(peer);
    return true;
  }

  /** Notes that the member `id` has accepted a connection. */
  admittedBy(id: bigint): void {
    this.#turnedAwayBy.delete(id);
  }

  /** Notes that whatever runs at the address of the member `id` has refused a connection. */
  refusedBy(id: bigint, peer: Hello): void {
    const conflict = this.#judge(this.hello(), peer);
    if (conflict === undefined || this.isStopped || !peer.hasLeader) {
      this.#turnedAwayBy.delete(id);
      return;
    }
    const { raft, log } = this.#options;
    if (this.#mayDiscard) {
      this.stop('emptied');
      return;
    }
    this.#turnedAwayBy.add(id);
    const { voters } = raft.status().conf;
    if (2 * voters.filter((voter) => !this.#turnedAwayBy.has(voter)).length > voters.length) return;
    // The first member of a new cluster waits, because the others may be replaced one after another.
    if (this.#timelines.get(this.#id)?.step === 0) log.error({}, faultText('outvoted', this.#options));
    else this.stop('outvoted');
  }

  /** Stops the member. It then refuses to start, unless the fault lies with its peers. */
  stop(fault: MemberFault): void {
    if (this.isStopped) return;
    this.#fault = fault;
    const text = this.#mayDiscard
      ? 'the data directory is empty, but the cluster already exists; this member replaces itself when it next starts'
      : faultText(fault, this.#options);
    void this.#save().then(() => this.#options.onFatal(new ConfigError(text)));
  }

  /** A member that an operator has added stays out once it is removed. */
  get #mayDiscard(): boolean {
    return this.#options.isManaged && this.isBlank && this.#options.storage.identity.origin !== 'joined';
  }

  /** Finds the conflict with a peer, and stops this member if it is to blame. */
  #judge(own: Hello, peer: Hello): Conflict | undefined {
    const conflict = findConflict(own, peer);
    if (conflict?.blamed !== 'self') return conflict;
    // Restoring one snapshot twice gives the same IDs, so the peer may be left over from the earlier restore.
    if (conflict.kind === 'emptied' && this.#options.storage.identity.origin === 'restored')
      return { kind: 'other-history', blamed: 'neither' };
    this.stop(conflict.kind);
    return conflict;
  }

  /** True for a new or restored member. An upgraded one already shares its peers' history, and serves on with a full disk. */
  get #needsRecords(): boolean {
    return this.isBlank || this.#options.storage.identity.origin === 'restored';
  }

  /** Whether the member has failed to save its record of a peer. It must not take entries without remembering whose they are. */
  #wouldForget({ memberId, timelines }: Hello): boolean {
    const { records } = this.#options;
    const isSaved = timelines[memberId] === undefined || records.stored?.timelines[memberId] !== undefined;
    return !isSaved && this.#needsRecords;
  }

  #isUnlisted(id: bigint): boolean {
    const { membership } = this.#options.storage;
    return !membership.wasRemoved(id) && !membership.list().some((member) => member.id === id);
  }

  #learnAddress({ memberId, peerUrls }: Hello): void {
    const id = parseId(memberId);
    if (peerUrls === undefined || this.#unlisted.has(id) || !this.#isUnlisted(id)) return;
    this.#unlisted.set(id, { id, name: '', peerUrls, clientUrls: [], isLearner: false });
    this.#options.onUnlistedPeer();
  }

  #learn(peer: Hello): void {
    this.#learnAddress(peer);
    let hasNewcomer = false;
    for (const [id, timeline] of Object.entries(peer.timelines)) {
      const known = this.#timelines.get(id);
      if (id === this.#id || timeline.step <= (known?.step ?? -1)) continue;
      if (this.#options.storage.membership.wasRemoved(parseId(id))) continue;
      this.#timelines.set(id, timeline);
      this.#isDirty = true;
      hasNewcomer ||= known === undefined;
    }
    if (hasNewcomer) this.#savingNewcomers = this.#save();
  }

  #recordLater(): void {
    this.#cancelTimer = this.#options.clock.after(this.#options.recordMs, async () => {
      await this.#record();
      if (this.#cancelTimer !== undefined) this.#recordLater();
    });
  }

  /** Advances the timeline only after a commit, so that a member that reaches no quorum starts no second history. */
  async #record(): Promise<void> {
    const { raft, storage } = this.#options;
    const { committed } = raft.status();
    const own = this.#timelines.get(this.#id);
    if (own === undefined) await this.#save(newTimeline(this.#runId));
    else if (committed > this.#recordedCommit && storage.membership.list().length > 1) {
      await this.#save(advance(own, this.#runId));
      if (this.#timelines.get(this.#id) !== own) this.#recordedCommit = committed;
    } else if (this.#isDirty) await this.#save();
  }

  /** Saves and announces the records. Never rejects: a member with a full disk must keep serving reads. */
  #save(own?: Timeline): Promise<void> {
    const { records, announce, log } = this.#options;
    this.#saving = this.#saving.then(async () => {
      this.#isDirty = false;
      try {
        await records.save(this.#records(own));
        if (own !== undefined) this.#timelines.set(this.#id, own);
        announce();
      } catch (error) {
        this.#isDirty = true;
        log.debug({ err: error }, 'failed to save the records of the peers; will retry');
      }
    });
    return this.#saving;
  }

  #records(own: Timeline | undefined): StoredPeerRecords {
    const { clusterId, timelines } = this.hello();
    const records = { clusterId, timelines: own === undefined ? timelines : { ...timelines, [this.#id]: own } };
    if (this.#fault === undefined || this.#fault === 'outvoted') return records;
    return { ...records, fault: this.#fault, ...(this.#mayDiscard && { discard: true }) };
  }
}

function refusalOf({ kind, blamed }: Conflict, own: Hello, peer: Hello): PeerRejection {
  const mismatch = `request cluster ID mismatch (got ${peer.clusterId} want ${own.clusterId})`;
  if (kind === 'former' && blamed === 'peer') return { status: 410, message: `${mismatch}: that cluster has been replaced` };
  if (kind === 'former' || kind === 'other-cluster') return { status: 412, message: mismatch };
  if (kind === 'other-history')
    return { status: 409, message: `members ${own.memberId} and ${peer.memberId} have different histories; ${differing}` };
  const id = blamed === 'self' ? own.memberId : peer.memberId;
  const loss = kind === 'emptied' ? 'has lost its data directory' : 'has gone back to older data';
  return { status: 409, message: `member ${id} ${loss}; ${differing}` };
}

const unrecorded = 'the member cannot write to its data directory; free space on its disk';
const differing = 'replace the member whose data is not wanted, with "flotilla rejoin" or "etcdctl member remove" and "add"';
