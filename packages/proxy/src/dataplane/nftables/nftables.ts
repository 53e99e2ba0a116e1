import type { Contents } from '../../kernel-table/contents.js';
import { KernelTable, type KernelTableDeps } from '../../kernel-table/kernel-table.js';
import { familyWords, type IpFamily, ipFamily, isLoopback } from '../../plan/ip-address.js';
import { type Rule, ruleKey } from '../../plan/rule.js';
import type { DataPlane, RuleFailure } from '../data-plane.js';
import { setFlowTimeouts } from './flow-timeouts.js';
import { ruleContents } from './rule-contents.js';
import { renderServicesTable, type ServicesTableOptions, servicesTable } from './services-table.js';
import { StaleFlows } from './stale-flows.js';

export interface NftablesDeps extends KernelTableDeps {
  /** Serves 127.0.0.1, from where the kernel does not route to a pod. */
  readonly loopback: DataPlane;
}

/** Where a rule belongs, and as what. */
interface Place {
  readonly family: IpFamily;
  readonly key: string;
  /** Undefined: the kernel cannot do it. */
  readonly contents: Contents | undefined;
}

/** The kernel translates addresses: nothing of the traffic passes through this process, and none of it ends with this process. */
export class NftablesDataPlane implements DataPlane {
  readonly name = 'nftables';
  readonly servesServiceRange = true;
  readonly #deps: NftablesDeps;
  readonly #options: ServicesTableOptions;
  readonly #tables = new Map<IpFamily, KernelTable>();
  /** The planner hands out the same rule until it changes. */
  readonly #places = new WeakMap<Rule, Place>();
  readonly #staleFlows: StaleFlows;
  #timeoutsSet: Promise<void> | undefined;

  constructor(options: ServicesTableOptions, deps: NftablesDeps) {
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
      const { family, key, contents } = this.#place(rule);
      if (contents === undefined) loopback.push({ ...rule, targets: rule.insideTargets });
      else {
        wanted[family].set(key, contents);
        served.push(rule);
      }
    }
    if (wanted.IPv6.size > 0) this.#table('IPv6');
    for (const [family, table] of this.#tables) await table.apply(wanted[family]);
    this.#timeoutsSet ??= setFlowTimeouts(this.#deps.run, this.#deps.log);
    await this.#timeoutsSet;
    await this.#staleFlows.end(served, this.#deps.flushes?.());
    return this.#deps.loopback.apply(loopback);
  }

  close(): Promise<void> {
    return this.#deps.loopback.close();
  }

  #place(rule: Rule): Place {
    let place = this.#places.get(rule);
    if (place === undefined) {
      const family = ipFamily(rule.address) ?? 'IPv4';
      const contents = isLoopback(rule.address) ? undefined : ruleContents(rule, familyWords[family].table);
      place = { family, key: ruleKey(rule), contents };
      this.#places.set(rule, place);
    }
    return place;
  }

  #table(family: IpFamily): KernelTable {
    let table = this.#tables.get(family);
    if (table === undefined) {
      const name = `${familyWords[family].table} ${servicesTable}`;
      // The ranges that this process is told are IPv4 so far.
      const empty = renderServicesTable(
        family,
        family === 'IPv4' ? this.#options : { podRange: undefined, serviceRange: undefined },
      );
      table = new KernelTable({ ...this.#deps, name, empty });
      this.#tables.set(family, table);
    }
    return table;
  }
}
