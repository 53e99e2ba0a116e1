import { type Clock, type Logger, type SafeText, safe } from '@flotilla/base';
import { hasCanary } from '@flotilla/process';
import { type RunCommand, script } from '../command.js';
import { chainReleaseMs, rejectedRetryMs, tableCheckMs } from '../limits.js';
import { findRejected } from './check-table.js';
import { type Contents, goneChains, nothing, renderChanges, renderReset } from './contents.js';
import { rememberedElements } from './dynamic-elements.js';

export interface KernelTableDeps {
  readonly run: RunCommand;
  readonly clock: Clock;
  readonly log: Logger;
  /** Counts the signs that rules were flushed. After each one, the next `apply` checks the table's `canaryChain`. */
  readonly flushes?: () => number;
}

export interface KernelTableOptions extends KernelTableDeps {
  /** With its family: `ip flotilla-services`. */
  readonly name: SafeText;
  /** The table as it is when nobody wants anything. */
  readonly empty: SafeText;
}

/**
 * One nftables table that belongs to this program alone. It is written as a whole once, and afterwards only where something changed;
 * it stays when this process ends.
 */
export class KernelTable {
  readonly #options: KernelTableOptions;
  /** What is in the kernel, by owner; undefined before the first time and after a failure. */
  #present: ReadonlyMap<string, Contents> | undefined;
  /** Empty chains, since when. A kernel before 6.2 takes a moment to notice that a chain is not used any more. */
  readonly #unused = new Map<SafeText, number>();
  /** Contents that the kernel rejected, and when. */
  readonly #rejected = new Map<Contents, { readonly error: Error; readonly atMs: number }>();
  #checkedMs = 0;
  #flushes = 0;

  constructor(options: KernelTableOptions) {
    this.#options = options;
  }

  /**
   * Makes the table hold exactly this. Contents that are the same object as last time cost nothing.
   * @returns the errors, by owner, of contents that the kernel rejected; the table has their fallbacks instead
   * @throws CommandError when nothing was changed
   */
  async apply(wanted: ReadonlyMap<string, Contents>): Promise<ReadonlyMap<string, Error>> {
    const { name, empty, run, clock } = this.#options;
    for (const [contents, { atMs }] of this.#rejected)
      if (clock.monotonicMs() - atMs >= rejectedRetryMs) this.#rejected.delete(contents);
    try {
      await this.#write(this.#withFallbacks(wanted));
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

  #withFallbacks(wanted: ReadonlyMap<string, Contents>): ReadonlyMap<string, Contents> {
    if (this.#rejected.size === 0) return wanted;
    return new Map(Array.from(wanted, ([owner, one]) => [owner, this.#rejected.has(one) ? (one.fallback ?? one) : one]));
  }

  async #write(wanted: ReadonlyMap<string, Contents>): Promise<void> {
    await this.#check();
    const present = this.#present ?? new Map<string, Contents>();
    const changes = [...wanted]
      .filter(([owner, after]) => present.get(owner) !== after)
      .map(([owner, after]) => ({ before: present.get(owner) ?? nothing, after }));
    for (const [owner, before] of present) if (!wanted.has(owner)) changes.push({ before, after: nothing });
    const { name, empty } = this.#options;
    const commands = renderChanges(name, changes);
    const whole = this.#present === undefined ? renderReset(name, empty) : [];
    if (whole.length + commands.length > 0) {
      const sets = new Set(
        whole.length === 0 ? [] : [...wanted.values()].flatMap((contents) => contents.sets.map((set) => set.name)),
      );
      const remembered = await rememberedElements(name, sets, this.#options.run);
      this.#present = undefined; // until it has worked
      await this.#nft([...whole, ...commands, ...remembered]);
    }
    this.#present = wanted;
    if (whole.length > 0) this.#unused.clear();
    const nowMs = this.#options.clock.monotonicMs();
    for (const { after } of changes) for (const chain of after.chains) this.#unused.delete(chain.name);
    for (const { before, after } of changes) for (const chain of goneChains(before, after)) this.#unused.set(chain.name, nowMs);
    await this.#release(nowMs);
  }

  /** Whether the kernel has the table, maybe from an earlier process. */
  async isThere(): Promise<boolean> {
    const { name, run } = this.#options;
    return (await run('nft', ['list', 'tables'])).split('\n').includes(`table ${name}`);
  }

  /** Somebody may have removed all rules of the host, as `nft flush ruleset` does. */
  async #check(): Promise<void> {
    const { name, log, clock, run, flushes = () => 0 } = this.#options;
    const nowMs = clock.monotonicMs();
    const isSuspect = this.#flushes !== flushes();
    this.#flushes = flushes();
    if (this.#present === undefined || (!isSuspect && nowMs - this.#checkedMs < tableCheckMs)) return;
    this.#checkedMs = nowMs;
    if (await (isSuspect ? hasCanary(name, (args) => run('nft', args)) : this.isThere())) return;
    log.warn({ table: name }, 'the table was flushed; restoring it');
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
