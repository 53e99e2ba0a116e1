import { type Subnet, safe } from '@flotilla/base';
import type { Contents } from '../../kernel-table/contents.js';
import { KernelTable, type KernelTableDeps } from '../../kernel-table/kernel-table.js';
import { familyOf, familyWords, type IpFamily, isLoopback } from '../../plan/ip-address.js';
import { type Rule, ruleKey } from '../../plan/rule.js';
import type { DataPlane, RuleFailure } from '../data-plane.js';
import { setFlowTimeouts } from './flow-timeouts.js';
import { ruleContents, sharedContents } from './rule-contents.js';
import { renderServicesTable, type ServicesTableOptions, servicesTable } from './services-table.js';
import { StaleFlows } from './stale-flows.js';

export interface NftablesDeps extends KernelTableDeps {
  /** Serves loopback addresses, which the kernel cannot DNAT to a pod. */
  readonly loopback: DataPlane;
}

export interface NftablesOptions extends ServicesTableOptions {
  readonly podRange6?: Subnet | undefined;
}

/** A Service rule's IP family and key, with the nftables elements, chains and sets rendered for it. */
interface Place {
  readonly family: IpFamily;
  readonly key: string;
  /** The rule's nftables elements, chains and sets. Undefined for a loopback address, which is served in userspace. */
  readonly contents: Contents | undefined;
  readonly shared: ReturnType<typeof sharedContents>;
}

/** Proxies Services with kernel DNAT. Traffic bypasses this process and survives its exit. */
export class NftablesDataPlane implements DataPlane {
  readonly name = 'nftables';
  readonly servesServiceRange = true;
  readonly #deps: NftablesDeps;
  readonly #options: NftablesOptions;
  readonly #tables = new Map<IpFamily, KernelTable>();
  /**
   * Caches each Service rule's rendered nftables objects by object identity: `RulePlanner` returns the same
   * object until a rule changes.
   */
  readonly #places = new WeakMap<Rule, Place>();
  readonly #staleFlows: StaleFlows;
  /** Whether an earlier process left an IPv6 table, which must be reconciled even without IPv6 Services. */
  #inheritsIpv6: boolean | undefined;
  #timeoutsSet: Promise<void> | undefined;

  constructor(options: NftablesOptions, deps: NftablesDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#staleFlows = new StaleFlows(deps);
    this.#table('IPv4');
  }

  async apply(rules: readonly Rule[]): Promise<readonly RuleFailure[]> {
    const wanted = { IPv4: new Map<string, Contents>(), IPv6: new Map<string, Contents>() };
    const served: Rule[] = [];
    const loopback: Rule[] = [];
    for (const rule of rules) {
      const { family, key, contents, shared } = this.#place(rule);
      if (contents === undefined) loopback.push({ ...rule, targets: rule.insideTargets });
      else {
        wanted[family].set(key, contents);
        for (const [owner, part] of shared) wanted[family].set(owner, part);
        served.push(rule);
      }
    }
    this.#inheritsIpv6 ??= (await this.#deps.run('nft', ['list', 'tables'])).split('\n').includes(`table ip6 ${servicesTable}`);
    if (wanted.IPv6.size > 0 || this.#inheritsIpv6) this.#table('IPv6');
    const failures: RuleFailure[] = [];
    for (const [family, table] of this.#tables) {
      const errors = await table.apply(wanted[family]).catch((error: unknown) => {
        // Report a failure of the IPv6 table per rule instead of throwing, so that a kernel without IPv6 still serves IPv4.
        if (family === 'IPv4' || !(error instanceof Error)) throw error;
        return new Map(Array.from(wanted[family].keys(), (key) => [key, error]));
      });
      for (const rule of errors.size === 0 ? [] : served) {
        const error = errors.get(this.#place(rule).key);
        if (error !== undefined) failures.push({ rule, error });
      }
    }
    this.#timeoutsSet ??= setFlowTimeouts(this.#deps.run, this.#deps.log);
    await this.#timeoutsSet;
    await this.#staleFlows.end(served, this.#deps.flushes?.());
    return [...failures, ...(await this.#deps.loopback.apply(loopback))];
  }

  close(): Promise<void> {
    return this.#deps.loopback.close();
  }

  #place(rule: Rule): Place {
    let place = this.#places.get(rule);
    if (place === undefined) {
      const family = familyOf(rule.address);
      const contents = isLoopback(rule.address) ? undefined : ruleContents(rule);
      place = { family, key: ruleKey(rule), contents, shared: sharedContents(rule, this.#options.serviceRange) };
      this.#places.set(rule, place);
    }
    return place;
  }

  #table(family: IpFamily): KernelTable {
    let table = this.#tables.get(family);
    if (table === undefined) {
      const name = safe`${familyWords[family].table} ${servicesTable}`;
      const empty = renderServicesTable(
        family,
        family === 'IPv4' ? this.#options : { podRange: this.#options.podRange6, serviceRange: undefined },
      );
      table = new KernelTable({ ...this.#deps, name, empty });
      this.#tables.set(family, table);
    }
    return table;
  }
}
