import { type EndpointSlice, hasAllPorts, type Namespace, type Persisted, type Service } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { type Name, nameBytesMax } from '../wire/name.ts';
import { type Address, objectAddress } from './addresses.ts';
import { AliasIndex, uniteRecords } from './aliases.ts';
import { LinkIndex } from './linked-names.ts';
import { addressData, type Host, type RecordSet } from './record-set.ts';
import {
  clusterAddresses,
  endpointRecords,
  isHeadless,
  type RecordNamingOptions,
  readyEndpoints,
  type ServiceRecords,
  serviceName,
  serviceRecords,
  sliceService,
} from './service-records.ts';

/** A Service, its slices and their records, which are built on the first query after a change. */
interface Entry {
  service: Service | undefined;
  readonly slices: Map<string, EndpointSlice>;
  own: ServiceRecords | undefined;
  endpoints: ServiceRecords | undefined;
}

/** Indexes the cluster's records by name and its names by IP. Informers keep it up to date. */
export class ClusterIndex {
  readonly links = new LinkIndex();
  readonly #naming: RecordNamingOptions;
  readonly #namespaces = new Set<string>();
  /** Each Service with its EndpointSlices and records, keyed by `<namespace>/<name>`. */
  readonly #services = new Map<string, Entry>();
  /**
   * DNS names for PTR queries, keyed by IP and then by the Service or EndpointSlice that defines them, so
   * that one object can be replaced independently.
   */
  readonly #serviceNames = new Map<Address, Map<string, Set<Name>>>();
  readonly #endpointNames = new Map<Address, Map<string, Set<Name>>>();
  readonly #aliases = new AliasIndex();
  readonly #clock: Clock;
  #changedAtMs: number;

  constructor(naming: RecordNamingOptions, clock: Clock) {
    this.#naming = naming;
    this.#clock = clock;
    this.#changedAtMs = clock.wallMs();
  }

  /** The Unix time of the last change. */
  get changedAtSeconds(): number {
    return Math.floor(this.#changedAtMs / 1_000);
  }

  hasNamespace(namespace: string): boolean {
    return this.#namespaces.has(namespace);
  }

  /**
   * Looks up the records of a Service's DNS name, or of an endpoint or port name below it.
   * @param prefix the labels before the Service name, in lower case, as in `ServiceRecords`
   * @returns undefined if the name does not exist
   */
  find(namespace: string, service: string, prefix: string): RecordSet | undefined {
    const entry = this.#services.get(`${namespace}/${service}`);
    if (entry?.service === undefined) return undefined;
    entry.own ??= serviceRecords(entry.service, [...entry.slices.values()], this.#naming);
    const own = entry.own.get(prefix);
    if (own !== undefined || prefix === '') return own;
    entry.endpoints ??= endpointRecords(entry.service, [...entry.slices.values()], this.#naming);
    return entry.endpoints.get(prefix);
  }

  /**
   * The records of the Services that have this alias.
   * @param labels of the alias, in lower case
   */
  findAlias(namespace: string, labels: readonly string[]): RecordSet | undefined {
    return uniteRecords(this.#aliases.servicesOf(namespace, labels).flatMap((name) => this.find(namespace, name, '') ?? []));
  }

  /**
   * The addresses of a Compose service's pod, ready or not. Its name is its host name, which programs announce to their peers,
   * and begins with that of its Service.
   */
  findPod(namespace: string, pod: string): RecordSet | undefined {
    for (const { index } of pod.matchAll(/-/g)) {
      const entry = this.#services.get(keyOf(namespace, pod.slice(0, index)));
      if (entry?.service === undefined || !hasAllPorts(entry.service)) continue;

      const hosts = [...entry.slices.values()]
        .flatMap(({ endpoints }) => endpoints ?? [])
        .flatMap(({ targetRef, addresses }) => (targetRef?.name === pod ? addresses : []))
        .flatMap((text) => objectAddress(text) ?? [])
        .map((address) => ({ address }));
      if (hosts.length > 0) return { data: addressData(hosts), hosts: [] };
    }
    return undefined;
  }

  /**
   * The records of the Services that have this name in a network which the namespace shares with theirs.
   * @param labels of the name, in lower case
   */
  findLinked(namespace: string, labels: readonly string[]): RecordSet | undefined {
    // A pod's resolver tries every name in its own namespace first, so an alias such as `db.shop` would hide that Service.
    const [first = '', second = ''] = labels;
    if (this.hasService(second, first) || labels.includes('svc', 2)) return undefined;
    return uniteRecords(this.links.servicesOf(namespace, labels).flatMap((one) => this.find(one.namespace, one.name, '') ?? []));
  }

  hasService(namespace: string, name: string): boolean {
    return this.#services.get(keyOf(namespace, name))?.service !== undefined;
  }

  /** The name of the Service with this cluster IP, or else the names of all endpoints with it. */
  namesOf(address: Address): readonly Name[] {
    const names = this.#serviceNames.get(address) ?? this.#endpointNames.get(address);
    return names === undefined ? [] : [...new Set([...names.values()].flatMap((some) => [...some]))];
  }

  setNamespace({ metadata }: Persisted<Namespace>): void {
    this.#namespaces.add(metadata.name);
  }

  deleteNamespace({ metadata }: Persisted<Namespace>): void {
    this.#namespaces.delete(metadata.name);
  }

  setService(service: Persisted<Service>): void {
    const key = keyOf(service.metadata.namespace, service.metadata.name);
    const entry = this.#entry(key);
    if (entry.service !== undefined) this.#forgetNames(key, entry.service);
    entry.service = service;
    this.#aliases.add(service);
    entry.own = undefined;
    entry.endpoints = undefined;
    const name = serviceName(service.metadata.namespace, service.metadata.name, this.#naming.domain);
    if (name.length > nameBytesMax) return;
    for (const address of clusterAddresses(service)) addName(this.#serviceNames, address, key, name);
  }

  deleteService(service: Persisted<Service>): void {
    const key = keyOf(service.metadata.namespace, service.metadata.name);
    const entry = this.#entry(key);
    this.#forgetNames(key, entry.service ?? service);
    entry.service = undefined;
    this.#dropEmpty(key, entry);
  }

  /**
   * Adds an EndpointSlice to the index.
   * @param before its previous version, whose records are removed
   */
  setSlice(slice: Persisted<EndpointSlice>, before?: Persisted<EndpointSlice>): void {
    if (before !== undefined) this.deleteSlice(before);
    const service = sliceService(slice);
    if (service === undefined) return;
    const entry = this.#entry(keyOf(slice.metadata.namespace, service));
    entry.slices.set(slice.metadata.name, slice);
    changedEndpoints(entry);
    const sliceKey = keyOf(slice.metadata.namespace, slice.metadata.name);
    for (const { name, address } of this.#endpoints(slice, service)) addName(this.#endpointNames, address, sliceKey, name);
  }

  deleteSlice(slice: Persisted<EndpointSlice>): void {
    const service = sliceService(slice);
    if (service === undefined) return;
    const key = keyOf(slice.metadata.namespace, service);
    const entry = this.#entry(key);
    entry.slices.delete(slice.metadata.name);
    changedEndpoints(entry);
    this.#dropEmpty(key, entry);
    const sliceKey = keyOf(slice.metadata.namespace, slice.metadata.name);
    for (const { address } of this.#endpoints(slice, service)) deleteNames(this.#endpointNames, address, sliceKey);
  }

  /**
   * Gets or creates a Service's index entry, and updates the time of the last change. An EndpointSlice may
   * create the entry before its Service arrives.
   */
  #entry(key: string): Entry {
    this.#changedAtMs = this.#clock.wallMs();
    const known = this.#services.get(key);
    if (known !== undefined) return known;
    const entry: Entry = { service: undefined, slices: new Map(), own: undefined, endpoints: undefined };
    this.#services.set(key, entry);
    return entry;
  }

  #endpoints(slice: EndpointSlice, service: string): Host[] {
    return readyEndpoints(slice, serviceName(slice.metadata.namespace, service, this.#naming.domain), this.#naming);
  }

  #dropEmpty(key: string, entry: Entry): void {
    if (entry.service === undefined && entry.slices.size === 0) this.#services.delete(key);
  }

  #forgetNames(key: string, service: Service): void {
    this.#aliases.delete(service);
    for (const address of clusterAddresses(service)) deleteNames(this.#serviceNames, address, key);
  }
}

function changedEndpoints(entry: Entry): void {
  entry.endpoints = undefined;
  if (entry.service !== undefined && isHeadless(entry.service)) entry.own = undefined;
}

function keyOf(namespace: string | undefined, name: string): string {
  return `${namespace ?? ''}/${name}`;
}

function addName(names: Map<Address, Map<string, Set<Name>>>, address: Address, from: string, name: Name): void {
  const sources = names.get(address) ?? new Map<string, Set<Name>>();
  names.set(address, sources.set(from, (sources.get(from) ?? new Set<Name>()).add(name)));
}

function deleteNames(names: Map<Address, Map<string, Set<Name>>>, address: Address, from: string): void {
  const sources = names.get(address);
  sources?.delete(from);
  if (sources?.size === 0) names.delete(address);
}
