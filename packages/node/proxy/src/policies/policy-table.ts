import { safe, subnetOf } from '@flotilla/base';
import type { TableContents } from '../kernel-table/contents.js';
import { KernelTable, type KernelTableDeps } from '../kernel-table/kernel-table.js';
import { type IpFamily, nftFamilyKeywords } from '../plan/ip-address.js';
import type { Warning } from '../warnings.js';
import { closedPolicy, type PolicyInputs, PolicyPlanner } from './plan-policies.js';
import { allowAllContents, denyAllContents } from './pod-chains.js';
import { podsTable, renderPodsTable } from './pods-table.js';
import { directions, policyChainName } from './policy-chain.js';

/**
 * The NetworkPolicy table of one IP family. If the family has no cluster CIDR, the table is created
 * only once a policy selects a pod with an IP of that family.
 */
export class PolicyTable {
  readonly #family: IpFamily;
  readonly #podRange: string | undefined;
  readonly #planner: PolicyPlanner;
  readonly #table: KernelTable;
  /** Whether the table exists or is needed; undefined until the first write. */
  #isUsed: boolean | undefined;

  constructor(family: IpFamily, podRange: string | undefined, deps: KernelTableDeps, setsTtl = true) {
    this.#family = family;
    this.#podRange = podRange;
    this.#planner = new PolicyPlanner(family);
    const empty = renderPodsTable(family, podRange === undefined ? undefined : subnetOf(podRange), setsTtl);
    this.#table = new KernelTable({ ...deps, name: safe`${nftFamilyKeywords[family].table} ${podsTable}`, empty });
  }

  /** Records changed inputs for the next `apply`. */
  update(inputs: PolicyInputs): void {
    this.#planner.update(inputs);
  }

  /**
   * @returns warnings for policies and pods whose traffic is restricted more than specified
   * @throws CommandError if the table could not be updated
   */
  async apply(inputs?: PolicyInputs): Promise<readonly Warning[]> {
    if (inputs !== undefined) this.update(inputs);
    const errors = await this.#write(this.#planner.plan(), this.#planner.contents.takeChanged());
    const rejected = (errors.size === 0 ? [] : this.#planner.policies).flatMap((policy) =>
      directions.flatMap((direction) => {
        const error = errors.get(policyChainName(policy, direction));
        return error === undefined ? [] : [closedPolicy(policy, direction, error)];
      }),
    );
    return [...this.#planner.warnings, ...rejected];
  }

  /**
   * Allows all pod traffic.
   * @throws CommandError
   */
  async open(): Promise<void> {
    await this.#write(allowAllContents);
  }

  /**
   * Blocks all pod traffic, unless the table already exists or the cluster CIDR is unknown.
   * @returns whether it wrote the blocking rules
   * @throws CommandError
   */
  async close(): Promise<boolean> {
    if (this.#podRange === undefined || (await this.#table.existsInKernel())) return false;
    await this.#write(denyAllContents(this.#family, this.#podRange));
    return true;
  }

  async #write(contents: ReadonlyMap<string, TableContents>, changed?: Iterable<string>): Promise<ReadonlyMap<string, Error>> {
    this.#isUsed ??= this.#podRange !== undefined || (await this.#table.existsInKernel());
    this.#isUsed ||= [...contents.values()].some(({ chains }) => chains.some(({ rules }) => rules.length > 0));
    return this.#isUsed ? this.#table.apply(contents, changed) : new Map();
  }
}
