import type { Contents } from '../kernel-table/contents.js';
import { KernelTable, type KernelTableDeps } from '../kernel-table/kernel-table.js';
import { familyWords, type IpFamily } from '../plan/ip-address.js';
import { everythingClosed, everythingOpen, type PolicyInputs, PolicyPlanner } from './plan-policies.js';
import { podsTable, renderPodsTable } from './pods-table.js';

/**
 * The policies of one family of addresses in the kernel. A cluster need not have both: where no pod range of the family is known, its table is
 * made when the first pod with such an address has a policy.
 */
export class PolicyTable {
  readonly #family: IpFamily;
  readonly #podRange: string | undefined;
  readonly #planner: PolicyPlanner;
  readonly #table: KernelTable;
  /** Whether the kernel has the table, or is to have it; undefined until that was looked up. */
  #isUsed: boolean | undefined;

  constructor(family: IpFamily, podRange: string | undefined, deps: KernelTableDeps, setsTtl = true) {
    this.#family = family;
    this.#podRange = podRange;
    this.#planner = new PolicyPlanner(family);
    const empty = renderPodsTable(family, podRange, setsTtl);
    this.#table = new KernelTable({ ...deps, name: `${familyWords[family].table} ${podsTable}`, empty });
  }

  /** @throws CommandError when nothing was changed */
  apply(inputs: PolicyInputs): Promise<void> {
    return this.#write(this.#planner.plan(inputs));
  }

  /** Lets everything through. @throws CommandError */
  open(): Promise<void> {
    return this.#write(everythingOpen);
  }

  /** Lets nothing of pods through, unless an earlier process has left its rules: then they go on. @returns whether it did @throws CommandError */
  async close(): Promise<boolean> {
    if (this.#podRange === undefined || (await this.#table.isThere())) return false;
    await this.#write(everythingClosed(this.#family, this.#podRange));
    return true;
  }

  async #write(contents: ReadonlyMap<string, Contents>): Promise<void> {
    this.#isUsed ??= this.#podRange !== undefined || (await this.#table.isThere());
    this.#isUsed ||= [...contents.values()].some(({ chains }) => chains.some(({ rules }) => rules.length > 0));
    if (this.#isUsed) await this.#table.apply(contents);
  }
}
