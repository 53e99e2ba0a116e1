import type { NodeInfo } from './node-info.js';

/** What one node adds to the domain that it belongs to. */
export interface Share {
  readonly to: TopologyCounts;
  readonly topologyKey: string;
  readonly domain: string;
  readonly amount: number;
}

interface Domain {
  amount: number;
  /** So many shares make up the amount: without any, the domain is none. */
  shares: number;
}

/** Numbers by topology domain: by `zone=a`, `zone=b`, `hostname=n1` … */
export class TopologyCounts {
  readonly #counts = new Map<string, Map<string, Domain>>();

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  add({ topologyKey, domain, amount }: Share): void {
    let domains = this.#counts.get(topologyKey);
    if (domains === undefined) {
      domains = new Map();
      this.#counts.set(topologyKey, domains);
    }
    const known = domains.get(domain);
    if (known === undefined) domains.set(domain, { amount, shares: 1 });
    else {
      known.amount += amount;
      known.shares++;
    }
  }

  /** Takes back what was added. */
  remove({ topologyKey, domain, amount }: Share): void {
    const domains = this.#counts.get(topologyKey);
    const known = domains?.get(domain);
    if (domains === undefined || known === undefined) return;
    known.amount -= amount;
    known.shares--;
    if (known.shares === 0) domains.delete(domain);
    if (domains.size === 0) this.#counts.delete(topologyKey);
  }

  /** Of the domain that the node belongs to. */
  at(topologyKey: string, node: NodeInfo): number {
    return this.of(topologyKey, node.labels[topologyKey] ?? '') ?? 0;
  }

  /** @returns undefined when there is no such domain */
  of(topologyKey: string, domain: string): number | undefined {
    return this.#counts.get(topologyKey)?.get(domain)?.amount;
  }

  /** How many domains there are, and what the emptiest of them has. */
  extent(topologyKey: string): { readonly domains: number; readonly min: number } {
    const domains = this.#counts.get(topologyKey);
    let min = Number.POSITIVE_INFINITY;
    for (const { amount } of domains?.values() ?? []) if (amount < min) min = amount;
    return { domains: domains?.size ?? 0, min: domains === undefined ? 0 : min };
  }

  anyAt(node: NodeInfo): boolean {
    for (const key of this.#counts.keys()) if (this.at(key, node) > 0) return true;
    return false;
  }

  sumAt(node: NodeInfo): number {
    let sum = 0;
    for (const key of this.#counts.keys()) sum += this.at(key, node);
    return sum;
  }
}
