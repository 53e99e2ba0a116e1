import { hasReason } from '@flotilla/api';
import { type Clock, errorMessage, within } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { merge } from './ledger.js';
import { apiTimeoutMs, detachAfterMs, handover, hostEntryMs, leaseMs } from './limits.js';
import type { LocalCopy } from './local-copy.js';
import type { Problem } from './problems.js';
import type { SettingsData } from './settings.js';
import {
  emptyRecord,
  type HostEntry,
  type Progress,
  readStored,
  type SharedRecord,
  type Stored,
  writeRecord,
} from './shared-record.js';

export interface CoordinatorDeps {
  readonly clock: Clock;
  /** This control plane's name. */
  readonly host: string;
  /** The URLs of its API servers. A local cluster has several. */
  readonly servers: readonly [string, ...string[]];
  readonly localCopy: LocalCopy;
  clientFor(server: string): Promise<ApiClient>;
  /** Whether the server accepts connections, which needs no quorum. Never rejects. */
  isListening(server: string): Promise<boolean>;
}

/**
 * - `leader`: it has just renewed the record, so no other control plane that can write it sends.
 * - `detached`: it cannot write the record, and is the first among the control planes that it reaches.
 * - `standby`: another one sends.
 * - `off`: the settings were deleted.
 */
export type Role =
  | { readonly kind: 'leader'; readonly stored: Stored }
  | { readonly kind: 'detached'; readonly stored: Stored | undefined; readonly error: string }
  | { readonly kind: 'standby' | 'off' };

/** Decides which control plane sends, and keeps this one's copy of the record in step with the others'. */
export class Coordinator {
  readonly #deps: CoordinatorDeps;
  #settings: SettingsData | undefined;
  #record: SharedRecord;
  /** See `Saved`. */
  #baseMs: number | undefined;
  #stored: Stored | undefined;
  /** The last count of renewals that was read, and when it was first read. Only this host's clock measures the lease. */
  #seen = { renewals: -1, atMs: 0 };
  #failingSinceMs: number | undefined;
  #yieldsUntilMs = Number.NEGATIVE_INFINITY;

  constructor(deps: CoordinatorDeps) {
    const saved = deps.localCopy.load();
    this.#deps = deps;
    this.#settings = saved?.settings;
    this.#record = saved?.record ?? emptyRecord;
    this.#baseMs = saved?.baseMs;
  }

  /** Defined whenever the role is `leader` or `detached`. */
  get settings(): SettingsData | undefined {
    return this.#settings;
  }

  get progress(): Progress {
    return this.#record.progress;
  }

  get hostProblems(): readonly Problem[] {
    const { hosts, progress } = this.#record;
    return hosts.flatMap(({ refreshedMs, problems }) =>
      progress.ledger.timeMs - refreshedMs < hostEntryMs.valid ? problems : [],
    );
  }

  /** @param isDelivery the change must survive even if another control plane writes the record first */
  update(change: Partial<Progress>, isDelivery = false): void {
    if (isDelivery) this.#baseMs ??= this.progress.ledger.timeMs;
    this.#record = { ...this.#record, progress: { ...this.progress, ...change } };
    this.#save();
  }

  /** Begins a round. Never rejects. */
  async sync(ownProblems: readonly Problem[]): Promise<Role> {
    this.#stored = undefined;
    try {
      const stored = await this.#read();
      if (stored === null) {
        this.#deps.localCopy.remove();
        return { kind: 'off' };
      }
      this.#stored = stored;
      const role = await this.#follow(stored, ownProblems);
      this.#failingSinceMs = undefined;
      return role;
    } catch (error) {
      if (hasReason(error, 'Conflict', 'AlreadyExists')) return { kind: 'standby' };
      return await this.#detach(errorMessage(error instanceof AggregateError ? error.errors[0] : error));
    } finally {
      if (this.#stored !== undefined) this.#save();
    }
  }

  /**
   * Writes a leader's progress.
   * @param handsOver leaves the record to another control plane, which may reach the receiver
   * @returns false if that failed, so that another one may be the leader
   */
  async commit(handsOver = false): Promise<boolean> {
    const yields = handsOver && this.#record.hosts.length > 1;
    if (yields) this.#yieldsUntilMs = this.#deps.clock.monotonicMs() + handover.ms;
    const [result] = await Promise.allSettled([this.#write(yields ? '' : this.#deps.host, 1)]);
    this.#save();
    return result.status === 'fulfilled';
  }

  /** Reads from this host's API server, or else from any other, as when this host's store member is down. */
  async #read(): Promise<Stored | null> {
    const { clock, servers, clientFor } = this.#deps;
    const from = (server: string) => within(clock, apiTimeoutMs, async (signal) => readStored(await clientFor(server), signal));
    const [own] = servers;
    const others = new Set([...servers, ...this.#record.hosts.map(({ server }) => server)].filter((server) => server !== own));
    return from(own).catch((error: unknown) => Promise.any([Promise.reject(error), ...[...others].map(from)]));
  }

  async #follow(stored: Stored, ownProblems: readonly Problem[]): Promise<Role> {
    const { clock, host } = this.#deps;
    const shared = stored.record ?? { ...this.#record, holder: '' };
    const nowMs = clock.monotonicMs();
    if (shared.renewals !== this.#seen.renewals) this.#seen = { renewals: shared.renewals, atMs: nowMs };
    this.#settings = stored.settings;
    const progress = this.#reconcile(shared);
    const hosts = this.#withOwnEntry(shared.hosts, ownProblems, progress.ledger.timeMs);
    this.#record = { ...shared, progress, hosts };
    const isFree = (shared.holder === '' && nowMs >= this.#yieldsUntilMs) || nowMs - this.#seen.atMs >= leaseMs;
    if (shared.holder === host || isFree) return { kind: 'leader', stored: await this.#write(host, 1) };
    if (this.#baseMs !== undefined) await this.#write(shared.holder, 1);
    else if (hosts !== shared.hosts) await this.#write(shared.holder, 0);
    return { kind: 'standby' };
  }

  #reconcile(shared: SharedRecord): Progress {
    const own = this.progress;
    const isUnchanged = shared.renewals === this.#record.renewals && shared.holder === this.#record.holder;
    if (isUnchanged && (shared.holder === this.#deps.host || this.#baseMs !== undefined)) return own;
    if (this.#baseMs === undefined || own.receiver !== shared.progress.receiver) return shared.progress;
    return { ...shared.progress, ledger: merge(shared.progress.ledger, own.ledger, this.#baseMs) };
  }

  /** @returns `hosts` itself if nothing is to be written */
  #withOwnEntry(hosts: readonly HostEntry[], problems: readonly Problem[], timeMs: number): readonly HostEntry[] {
    const { host: name, servers } = this.#deps;
    const entry = { name, server: servers[0], problems, refreshedMs: timeMs };
    const old = hosts.find((one) => one.name === name);
    const isCurrent = old !== undefined && JSON.stringify({ ...old, refreshedMs: timeMs }) === JSON.stringify(entry);
    if (isCurrent && timeMs - old.refreshedMs < hostEntryMs.refresh) return hosts;
    return [...hosts.filter((one) => one !== old && timeMs - one.refreshedMs < hostEntryMs.kept), entry];
  }

  async #write(holder: string, renewal: 0 | 1): Promise<Stored> {
    const stored = this.#stored;
    if (stored === undefined) throw new Error('the record was not read in this round');
    const record = { ...this.#record, holder, renewals: this.#record.renewals + renewal };
    this.#stored = await within(this.#deps.clock, apiTimeoutMs, (signal) => writeRecord(stored, record, signal));
    this.#record = { ...record, progress: this.progress };
    this.#baseMs = undefined;
    return this.#stored;
  }

  /** Control planes that reach each other agree on the first without the store. One that reaches none sends. */
  async #detach(error: string): Promise<Role> {
    const { clock, servers, isListening } = this.#deps;
    this.#failingSinceMs ??= clock.monotonicMs();
    if (this.#settings === undefined || clock.monotonicMs() - this.#failingSinceMs < detachAfterMs) return { kind: 'standby' };
    const [own] = servers;
    const all = [...new Set([own, ...this.#record.hosts.map(({ server }) => server)])].sort();
    const listening = await Promise.all(all.map(isListening));
    if ((all.find((_, index) => listening[index]) ?? own) !== own) return { kind: 'standby' };
    this.#baseMs ??= this.progress.ledger.timeMs;
    return { kind: 'detached', stored: this.#stored, error };
  }

  #save(): void {
    if (this.#settings !== undefined)
      this.#deps.localCopy.save({ settings: this.#settings, record: this.#record, baseMs: this.#baseMs });
  }
}
