import type { EndpointSlice, Namespace, Persisted, Service } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { type Name, nameBytesMax } from '../wire/name.js';
import type { Address } from './addresses.js';
import type { Host, RecordSet } from './record-set.js';
import {
  clusterAddresses,
  endpointRecords,
  isHeadless,
  type Naming,
  readyEndpoints,
  type ServiceRecords,
  serviceName,
  serviceRecords,
  sliceService,
} from './service-records.js';

/** A Service, its slices, and the records of both, made when somebody first asks after a change. */
interface Entry {
  service: Service | undefined;
  readonly slices: Map<string, EndpointSlice>;
  own: ServiceRecords | undefined;
  endpoints: ServiceRecords | undefined;
}

/** Finds the records of a name in the cluster, and the names of an address, without looking through anything. Informers tell it of every change. */
export class ClusterIndex {
  readonly #naming: Naming;
  readonly #namespaces = new Set<string>();
  /** By `<namespace>/<name>`. */
  readonly #services = new Map<string, Entry>();
  /** Names by address, and by whom they come from: a slice may be replaced without a look at the others. */
  readonly #serviceNames = new Map<Address, Map<string, Set<Name>>>();
  readonly #endpointNames = new Map<Address, Map<string, Set<Name>>>();
  readonly #clock: Clock;
  #changedAtMs: number;

  constructor(naming: Naming, clock: Clock) {
    this.#naming = naming;
    this.#clock = clock;
    this.#changedAtMs = clock.wallMs();
  }

  /** Since the Unix epoch. */
  get changedAtSeconds(): number {
    return Math.floor(this.#changedAtMs / 1_000);
  }

  hasNamespace(namespace: string): boolean {
    return this.#namespaces.has(namespace);
  }

  /**
   * @param prefix what stands left of the Service's name, in lower case, as in `ServiceRecords`
   * @returns undefined when there is no such name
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

  /** The Service whose cluster IP this is, else every endpoint that has the address. */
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
    if (entry.service !== undefined) this.#forgetAddresses(key, entry.service);
    entry.service = service;
    entry.own = undefined;
    entry.endpoints = undefined;
    const name = serviceName(service.metadata.namespace, service.metadata.name, this.#naming.domain);
    if (name.length > nameBytesMax) return;
    for (const address of clusterAddresses(service)) addName(this.#serviceNames, address, key, name);
  }

  deleteService(service: Persisted<Service>): void {
    const key = keyOf(service.metadata.namespace, service.metadata.name);
    this.#forgetAddresses(key, service);
    const entry = this.#entry(key);
    entry.service = undefined;
    this.#dropEmpty(key, entry);
  }

  /** @param before what it replaces */
  setSlice(slice: Persisted<EndpointSlice>, before?: Persisted<EndpointSlice>): void {
    if (before !== undefined) this.deleteSlice(before);
    const service = sliceService(slice);
    if (service === undefined || slice.addressType === 'FQDN') return;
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

  /** To be changed. Either may be seen first, the Service or its slices. */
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

  #forgetAddresses(key: string, service: Service): void {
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
