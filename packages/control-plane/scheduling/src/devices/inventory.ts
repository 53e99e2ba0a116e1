import {
  type Device,
  deviceKeyOf,
  isAvailableOn,
  type Node,
  type NodeSelector,
  parseQuantity,
  type ResourceSlice,
} from '@flotilla/api';
import { compareText } from '@flotilla/base';

/** Amounts in nano units, by name. */
export type Amounts = ReadonlyMap<string, bigint>;

/** The nodes that can use a device; all of them if neither field is set. */
interface Placement {
  readonly nodeName?: string | undefined;
  readonly nodeSelector?: NodeSelector | undefined;
}

/** A device that a driver offers in a ResourceSlice. */
export interface Offer {
  readonly key: string;
  readonly pool: Pool;
  readonly device: Device;
  readonly placement: Placement;
  /** What the device takes from its pool's counters while it is allocated. */
  readonly counters: Amounts;
}

/** The newest generation of a driver's pool. */
export class Pool {
  readonly driver: string;
  readonly name: string;
  readonly offers: readonly Offer[];
  /** The totals of the shared counters, by `SET/COUNTER`. */
  readonly counters: Amounts;
  /** Why no device of the pool can be allocated. */
  readonly problem: string | undefined;

  constructor(driver: string, name: string, slices: readonly ResourceSlice[]) {
    this.driver = driver;
    this.name = name;
    const counterSets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
    this.counters = new Map(counterSets.flatMap((set) => countersOf(set.name, set.counters)));
    this.offers = slices.flatMap(({ spec }) =>
      (spec.devices ?? []).map((device) => ({
        key: deviceKeyOf({ driver, pool: name, device: device.name }),
        pool: this,
        device,
        placement: spec.perDeviceNodeSelection === true ? device : spec,
        counters: new Map(device.consumesCounters?.flatMap(({ counterSet, counters }) => countersOf(counterSet, counters))),
      })),
    );
    const problem = problemOf(slices, this);
    this.problem = problem && `pool ${driver}/${name} ${problem}`;
  }
}

/** The devices in a cluster's ResourceSlices. A pool is read when a node first needs it. */
export class Inventory {
  /** By the name of the only node that can use them, or by '' if there may be several. */
  readonly #pools = new Map<string, (() => Pool)[]>();

  constructor(slices: readonly ResourceSlice[]) {
    for (const newest of newestGenerations(slices)) {
      const [{ spec }] = newest;
      let pool: Pool | undefined;
      const read = () => {
        pool ??= new Pool(spec.driver, spec.pool.name, newest.sort(byName));
        return pool;
      };
      const nodeName = (newest.every((slice) => slice.spec.nodeName === spec.nodeName) && spec.nodeName) || '';
      const neighbors = this.#pools.get(nodeName) ?? [];
      neighbors.push(read);
      this.#pools.set(nodeName, neighbors);
    }
  }

  /** The devices that a node can use, in the order in which they are tried: those that need no attaching come first. */
  offersOn(node: Node): readonly Offer[] {
    const { name = '' } = node.metadata;
    const isOnNode = ({ placement: { nodeName, nodeSelector } }: Offer) =>
      nodeName === undefined ? isAvailableOn(nodeSelector, node) : nodeName === name;
    const isSlow = ({ device }: Offer) => Number((device.bindingConditions ?? []).length > 0);
    return [...(this.#pools.get(name) ?? []), ...(this.#pools.get('') ?? [])]
      .map((read) => read())
      .sort((a, b) => compareText(a.driver, b.driver) || compareText(a.name, b.name))
      .flatMap(({ offers }) => offers.filter(isOnNode))
      .sort((a, b) => isSlow(a) - isSlow(b));
  }
}

const byName = (a: ResourceSlice, b: ResourceSlice) => compareText(a.metadata.name ?? '', b.metadata.name ?? '');

function newestGenerations(slices: readonly ResourceSlice[]): Iterable<[ResourceSlice, ...ResourceSlice[]]> {
  const pools = new Map<string, [ResourceSlice, ...ResourceSlice[]]>();
  for (const slice of slices) {
    const { driver, pool } = slice.spec;
    const known = pools.get(`${driver}/${pool.name}`);
    const generation = BigInt(pool.generation ?? 0);
    const newest = BigInt(known?.[0].spec.pool.generation ?? 0);
    if (known === undefined || generation > newest) pools.set(`${driver}/${pool.name}`, [slice]);
    else if (generation === newest) known.push(slice);
  }
  return pools.values();
}

function countersOf(set: string, counters: Readonly<Record<string, { readonly value: string }>> | undefined) {
  return Object.entries(counters ?? {}).map(([name, { value }]) => [`${set}/${name}`, parseQuantity(value).nano] as const);
}

function problemOf(slices: readonly ResourceSlice[], { offers, counters }: Pool): string | undefined {
  const expected = slices.map(({ spec }) => Number(spec.pool.resourceSliceCount)).find((count) => count !== slices.length);
  if (expected !== undefined) return `has ${slices.length} of its ${expected} ResourceSlices`;
  const device = firstRepeated(offers.map((offer) => offer.device.name));
  if (device !== undefined) return `has two devices named ${device}`;
  const set = firstRepeated(slices.flatMap(({ spec }) => spec.sharedCounters ?? []).map(({ name }) => name));
  if (set !== undefined) return `has two counter sets named ${set}`;
  const unknown = offers.flatMap((offer) => [...offer.counters.keys()]).find((name) => !counters.has(name));
  return unknown && `has no counter ${unknown}, which one of its devices consumes`;
}

function firstRepeated(names: readonly string[]): string | undefined {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name)) return name;
    seen.add(name);
  }
  return undefined;
}
