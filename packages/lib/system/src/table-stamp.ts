import { randomBytes } from 'node:crypto';
import { type SafeText, safe, safeName, safeQuoted } from '@flotilla/base';
import { readIfPossible } from './read-file.ts';

/** Runs nft and returns its output. */
type Nft = (args: readonly SafeText[]) => Promise<string>;

interface ListedTable {
  readonly family: string;
  readonly name: string;
  readonly handle: number;
}

/**
 * Tells the nftables table that this process wrote from a copy, such as one that `nft -f` loads from a saved ruleset.
 *
 * A copy can be loaded in three ways. After a flush, the kernel gives it a new handle. Without a flush, it adds a second rule to the
 * canary chain. And just after a write, before the handle is read, it lacks that write's random stamp.
 */
export class TableStamp {
  readonly #table: SafeText;
  readonly #nft: Nft;
  #stamp = '';
  #handle: number | undefined;

  /** @param table the table's family and name */
  constructor(table: SafeText, nft: Nft) {
    this.#table = table;
    this.#nft = nft;
  }

  /** The comment of the canary rule, which is new with each `renew`. */
  get text(): string {
    return this.#stamp;
  }

  /** The commands that end a transaction that writes the whole table. Call `recordHandle` after it. */
  renew(): readonly SafeText[] {
    this.#stamp = `${bootId()} ${randomBytes(8).toString('hex')}`;
    this.#handle = undefined;
    const chain = safe`${this.#table} canary`;
    return [
      safe`add chain ${chain}`,
      safe`flush chain ${chain}`,
      safe`add rule ${chain} return comment ${safeQuoted(this.#stamp)}`,
    ];
  }

  /** Never rejects: without a handle, the next check fails and the table is written again. */
  async recordHandle(): Promise<void> {
    this.#handle = await this.#readHandle().catch(() => undefined);
  }

  /**
   * A check that stays cheap for large tables, but misses a copy that was loaded without a flush.
   * @throws if nft fails
   */
  async hasSameHandle(): Promise<boolean> {
    return this.#handle !== undefined && this.#handle === (await this.#readHandle());
  }

  /** False if the table was flushed or replaced, or nft fails. The next write then reports the error if it persists. */
  async isIntact(): Promise<boolean> {
    try {
      return (await this.hasSameHandle()) && (await this.#readStamps()).join() === this.#stamp;
    } catch {
      return false;
    }
  }

  /** Whether the table was written before this boot, and so has been loaded from a file. False if that cannot be told. */
  async isFromEarlierBoot(): Promise<boolean> {
    const stamps = await this.#readStamps().catch(() => []);
    return stamps.some((stamp) => stamp !== '' && !stamp.startsWith(bootId()));
  }

  async #readHandle(): Promise<number | undefined> {
    const listing: { readonly nftables: readonly { readonly table?: ListedTable }[] } = JSON.parse(
      await this.#nft([safe`--json`, safe`list`, safe`tables`]),
    );
    return listing.nftables.find(({ table }) => `${table?.family} ${table?.name}` === this.#table)?.table?.handle;
  }

  /** One for each rule of the canary chain. A rule of release 0.8 or earlier has an empty stamp. */
  async #readStamps(): Promise<readonly string[]> {
    const listing = await this.#nft([safe`--terse`, ...`list chain ${this.#table} canary`.split(' ').map(safeName)]);
    return Array.from(listing.matchAll(/^\s*return(?: comment "(.*)")?$/gm), ([, stamp = '']) => stamp);
  }
}

function bootId(): string {
  return readIfPossible('/proc/sys/kernel/random/boot_id')?.trim() ?? '';
}
