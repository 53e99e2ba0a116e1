import { type Clock, type Logger, type SafeText, safe } from '@flotilla/base';
import { TableStamp } from '@flotilla/system';
import { type RunCommand, script } from '../command.ts';
import { chainReleaseMs, rejectedRetryMs, tableCheckMs } from '../limits.ts';
import { findRejected } from './check-table.ts';
import { type ContentsChange, emptyContents, removedChains, renderChanges, renderReset, type TableContents } from './contents.ts';
import { dynamicElementCommands } from './dynamic-elements.ts';
import type { OwnWrites } from './own-writes.ts';

export interface KernelTableDeps {
  readonly run: RunCommand;
  readonly clock: Clock;
  readonly log: Logger;
  /**
   * Returns the count of suspected nftables ruleset flushes and reloads. When it changes, the next `apply` checks that
   * the table is still intact.
   */
  readonly flushes?: () => number;
  readonly ownWrites?: OwnWrites;
}

export interface KernelTableOptions extends KernelTableDeps {
  /** The nftables family and table name, such as `ip flotilla-services`. */
  readonly name: SafeText;
  /** The table's static definition, without the objects of any Service or policy. */
  readonly empty: SafeText;
}

/**
 * An nftables table owned by the proxy. It is written in full once and incrementally afterwards,
 * and remains when the process exits.
 */
export class KernelTable {
  readonly #options: KernelTableOptions;
  /**
   * The nftables objects last written for each Service port or policy. Undefined before the first write and
   * after a failure.
   */
  #present: Map<string, TableContents> | undefined;
  /** The map that the table equals in every owner. Undefined during a write and after a failure. */
  #applied: ReadonlyMap<string, TableContents> | undefined;
  /**
   * When each unused chain was flushed. It is deleted later, because kernels before 6.2 briefly report it as
   * still in use.
   */
  readonly #unused = new Map<SafeText, number>();
  /** The groups of nftables objects that the kernel rejected, with the error and its time. */
  readonly #rejected = new Map<TableContents, { readonly error: Error; readonly atMs: number }>();
  readonly #stamp: TableStamp;
  #checkedMs = 0;
  #flushes = 0;

  constructor(options: KernelTableOptions) {
    this.#options = options;
    this.#stamp = new TableStamp(options.name, (args) => options.run('nft', args));
  }

  /**
   * Reconciles the table to `wanted`. Contents identical to the previous call's are skipped.
   * @param changed if `wanted` is the same map as in the previous call, the only owners that may differ since then
   * @returns the errors, by owner, of contents that the kernel rejected; the table has their
   *   fallbacks instead
   * @throws CommandError if the transaction failed, leaving the table unchanged
   */
  async apply(wanted: ReadonlyMap<string, TableContents>, changed?: Iterable<string>): Promise<ReadonlyMap<string, Error>> {
    const { name, empty, run, clock } = this.#options;
    for (const [contents, { atMs }] of this.#rejected)
      if (clock.monotonicMs() - atMs >= rejectedRetryMs) this.#rejected.delete(contents);
    try {
      await this.#write(this.#withFallbacks(wanted), changed);
    } catch (error) {
      const rejected = await findRejected({ name, empty, contents: [...this.#withFallbacks(wanted).values()] }, run);
      if (rejected.size === 0) throw error;
      for (const [contents, cause] of rejected) this.#rejected.set(contents, { error: cause, atMs: clock.monotonicMs() });
      await this.#write(this.#withFallbacks(wanted));
    }
    const errors = new Map<string, Error>();
    if (this.#rejected.size === 0) return errors;
    for (const [owner, contents] of wanted) {
      const rejection = this.#rejected.get(contents);
      if (rejection !== undefined) errors.set(owner, rejection.error);
    }
    return errors;
  }

  #withFallbacks(wanted: ReadonlyMap<string, TableContents>): ReadonlyMap<string, TableContents> {
    if (this.#rejected.size === 0) return wanted;
    return new Map(Array.from(wanted, ([owner, one]) => [owner, this.#rejected.has(one) ? (one.fallback ?? one) : one]));
  }

  async #write(wanted: ReadonlyMap<string, TableContents>, changed?: Iterable<string>): Promise<void> {
    const isSameMap = this.#applied === wanted;
    this.#applied = undefined;
    await this.#check();

    const present = this.#present ?? new Map<string, TableContents>();
    const changes: (ContentsChange & { readonly owner: string })[] = [];
    const compare = (owner: string) => {
      const [before, after] = [present.get(owner), wanted.get(owner)];
      if (before !== after) changes.push({ owner, before: before ?? emptyContents, after: after ?? emptyContents });
    };
    if (changed !== undefined && isSameMap && this.#present !== undefined) for (const owner of changed) compare(owner);
    else {
      for (const owner of wanted.keys()) compare(owner);
      for (const owner of present.keys()) if (!wanted.has(owner)) compare(owner);
    }

    const { name, empty } = this.#options;
    const commands = renderChanges(name, changes);
    const whole = this.#present === undefined ? renderReset(name, empty) : [];
    if (whole.length + commands.length > 0) {
      const sets = new Set(
        whole.length === 0 ? [] : [...wanted.values()].flatMap((contents) => contents.sets.map((set) => set.name)),
      );
      const remembered = await dynamicElementCommands(name, sets, this.#options.run).catch(
        (error: unknown): readonly SafeText[] => {
          this.#options.log.warn(
            { err: error, table: name },
            'failed to list nftables sets; clients may lose their session affinity',
          );
          return [];
        },
      );
      this.#present = undefined; // Forget the table's known state, so that a failed transaction leads to a full rewrite.
      const stamp = whole.length === 0 ? [] : this.#stamp.renew();
      if (whole.length > 0) this.#options.ownWrites?.expect(name, this.#stamp.text);
      await this.#nft([...whole, ...commands, ...remembered, ...stamp]);
      if (whole.length > 0) await this.#stamp.recordHandle();
    }

    for (const { owner, after } of changes) {
      if (wanted.has(owner)) present.set(owner, after);
      else present.delete(owner);
    }
    this.#present = present;
    this.#applied = wanted;

    if (whole.length > 0) this.#unused.clear();
    const nowMs = this.#options.clock.monotonicMs();
    for (const { after } of changes) for (const chain of after.chains) this.#unused.delete(chain.name);
    for (const { before, after } of changes)
      for (const chain of removedChains(before, after)) this.#unused.set(chain.name, nowMs);
    await this.#release(nowMs);
  }

  /** Whether the table exists in the kernel, possibly from an earlier process. */
  async existsInKernel(): Promise<boolean> {
    const { name, run } = this.#options;
    return (await run('nft', ['list', 'tables'])).split('\n').includes(`table ${name}`);
  }

  /** Whether the kernel has a table that an earlier process wrote, and not a saved copy that was loaded at boot. */
  async isInherited(): Promise<boolean> {
    return (await this.existsInKernel()) && !(await this.#stamp.isFromEarlierBoot());
  }

  /** Schedules a full rewrite if the table was removed by `nft flush ruleset`, or replaced by a saved copy. */
  async #check(): Promise<void> {
    const { name, log, clock, flushes = () => 0 } = this.#options;
    const nowMs = clock.monotonicMs();
    const isSuspect = this.#flushes !== flushes();
    this.#flushes = flushes();
    if (this.#present === undefined || (!isSuspect && nowMs - this.#checkedMs < tableCheckMs)) return;
    this.#checkedMs = nowMs;
    if (await (isSuspect ? this.#stamp.isIntact() : this.#stamp.hasSameHandle())) return;
    log.warn({ table: name }, 'the table was flushed or replaced; restoring it');
    this.#present = undefined;
  }

  async #release(nowMs: number): Promise<void> {
    const names = [...this.#unused].filter(([, sinceMs]) => nowMs - sinceMs >= chainReleaseMs).map(([name]) => name);
    if (names.length === 0) return;
    for (const name of names) this.#unused.delete(name);
    try {
      await this.#nft(names.map((name) => safe`delete chain ${this.#options.name} ${name}`));
    } catch (error) {
      this.#options.log.debug({ err: error }, 'failed to delete empty chains');
    }
  }

  async #nft(commands: readonly SafeText[]): Promise<void> {
    await this.#options.run('nft', ['-f', '-'], script(commands));
  }
}
