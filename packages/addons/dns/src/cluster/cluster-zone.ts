import { type Random, shuffled } from '@flotilla/base';
import { type Answer, failure, success } from '../wire/answer.ts';
import { classInternet, type Question, type ResourceRecord, rcode, recordType } from '../wire/message.ts';
import { isWithin, labelOf, labelsOf, lowerCase, type Name, parentOf } from '../wire/name.ts';
import { soaData, txtData } from '../wire/record-data.ts';
import { type Address, addressOf, reversedAddress } from './addresses.ts';
import { addressData, addressType, type Host, noRecords, type RecordSet, singleRecord } from './record-set.ts';
import type { Cluster } from './watch-cluster.ts';

/** The `dns-version` TXT record: the version of the Kubernetes DNS specification, and its TTL. Unlike in CoreDNS, the name exists for every type. */
const schemaVersion = { text: '1.1.0', ttlSeconds: 28_800 };
/**
 * The prefixes of the zone's name server, `ns.dns.<cluster domain>`, and of its SOA mailbox,
 * `hostmaster.<cluster domain>`.
 */
const nameServer = labelOf('ns') + labelOf('dns');
const hostmaster = labelOf('hostmaster');
/** SOA timers in seconds, as in CoreDNS. Only secondary servers use them, and there are none. */
const transferTimes = { refresh: 7_200, retry: 1_800, expire: 86_400 };

export interface ClusterZoneOptions {
  readonly cluster: Cluster;
  /** The cluster's domain, in lower case. */
  readonly domain: Name;
  readonly ttlSeconds: number;
  /** This server's listen addresses, which determine the zone's NS record. */
  readonly ownAddresses: readonly Address[];
  readonly random: Random;
}

/** Authoritative for the cluster domain, and for PTR records of cluster addresses. */
export class ClusterZone {
  readonly #options: ClusterZoneOptions;
  #lastSoa = { serial: -1, data: '' };

  constructor(options: ClusterZoneOptions) {
    this.#options = options;
  }

  /**
   * Does not follow CNAMEs.
   * @returns undefined if the query must be forwarded
   */
  answer(question: Question): Answer | undefined {
    const { domain, cluster } = this.#options;
    const name = lowerCase(question.name);
    if (!isWithin(name, domain)) return this.#reverse(question, name);
    if (question.type === recordType.axfr || question.type === recordType.ixfr) return failure(rcode.refused);
    const records = this.#find(labelsOf(name, name.length - domain.length), name);
    // Return SERVFAIL instead of NXDOMAIN until the informers have synced, because the name may exist.
    if (records === undefined && !cluster.synced()) return failure(rcode.serverFailure);
    const found = records === undefined ? [] : this.#select(question, records);
    if (records !== undefined && found.length > 0) return success(found, this.#hosts(question, records));
    const zone = question.name.slice(-domain.length);
    const code = records === undefined ? rcode.nameError : rcode.noError;
    return { ...failure(code), authorities: [this.#record(zone, recordType.soa, this.#soa())] };
  }

  /**
   * @param labels the name's labels without the cluster domain
   * @returns undefined if the name does not exist
   */
  #find(labels: readonly string[], name: Name): RecordSet | undefined {
    const { index } = this.#options.cluster;
    const [kind, namespace, service] = labels.toReversed();
    if (kind === undefined) return this.#apex();
    if (kind === 'dns-version' && labels.length === 1) return singleRecord(recordType.txt, txtData(schemaVersion.text));
    if (kind === 'dns' && namespace === 'ns' && labels.length === 2) return { data: addressData(this.#nameServers()), hosts: [] };
    if (kind !== 'svc' && kind !== 'pod') return undefined;
    if (namespace === undefined) return noRecords;
    if (service === undefined) return index.hasNamespace(namespace) ? noRecords : undefined;
    // CoreDNS also resolves names below a pod's, which the specification does not define.
    if (kind === 'pod') return labels.length === 3 ? this.#pod(namespace, service) : undefined;

    const own = this.#ofService(namespace, service, labels, name);
    // A Service keeps its name even while it has no records, as a headless one without ready endpoints does.
    if (own !== undefined || (labels.length === 3 && index.hasService(namespace, service))) return own;
    const alias = labels.slice(0, -2);
    return (
      index.findAlias(namespace, alias) ??
      (labels.length === 3 ? index.findPod(namespace, service) : undefined) ??
      index.findLinked(namespace, alias)
    );
  }

  /** The records of a Service's name, or of an endpoint or port name below it. */
  #ofService(namespace: string, service: string, labels: readonly string[], name: Name): RecordSet | undefined {
    const { cluster, domain } = this.#options;
    const { index } = cluster;
    // CoreDNS accepts the port and protocol of an SRV name without their underscores too. As a side effect `_` is a wildcard there, but not here.
    if (labels.length === 5) {
      const [port = '', protocol = ''] = labels.map((label) => labelOf(label.startsWith('_') ? label : `_${label}`));
      return index.find(namespace, service, port + protocol);
    }
    const parentBytes = `.${service}.${namespace}.svc`.length + domain.length;
    return index.find(namespace, service, name.slice(0, -parentBytes));
  }

  /**
   * Returns the address record for `<label>.<namespace>.pod`.
   * @param label an IP address with dashes as separators, such as `10-244-1-2`
   */
  #pod(namespace: string, label: string): RecordSet | undefined {
    const { index, hasPod } = this.#options.cluster;
    const address = addressOf(label.replaceAll('-', /^\d+-\d+-\d+-\d+$/.test(label) ? '.' : ':'));
    if (address === undefined || !index.hasNamespace(namespace) || !hasPod(namespace, address)) return undefined;
    return { data: addressData([{ address }]), hosts: [] };
  }

  #apex(): RecordSet {
    const hosts = this.#nameServers();
    const names = [...new Set(hosts.map(({ name }) => name))];
    const data = new Map([
      [recordType.soa, [this.#soa()]],
      [recordType.ns, names],
    ]);
    return { data, hosts };
  }

  /** The name servers: the Services that have this server as an endpoint, or else `ns.dns`. */
  #nameServers(): Host[] {
    const { cluster, ownAddresses, domain } = this.#options;
    const services = new Set(ownAddresses.flatMap((address) => cluster.index.namesOf(address)).map(parentOf));
    const hosts = [...services].flatMap((name) => {
      const [service = '', namespace = ''] = labelsOf(name);
      const { data } = cluster.index.find(namespace, service, '') ?? noRecords;
      const addresses = [recordType.a, recordType.aaaa].flatMap((type) => data.get(type) ?? []);
      return addresses.map((address) => ({ name, address }));
    });
    return hosts.length > 0 ? hosts : ownAddresses.map((address) => ({ name: nameServer + domain, address }));
  }

  /** The SOA data. Every negative response includes it, so it is cached until the next change. */
  #soa(): string {
    const { domain, cluster, ttlSeconds } = this.#options;
    const serial = cluster.index.changedAtSeconds;
    if (serial !== this.#lastSoa.serial) {
      const names = { server: nameServer + domain, mailbox: hostmaster + domain };
      this.#lastSoa = { serial, data: soaData({ ...names, serial, ...transferTimes, minimum: ttlSeconds }) };
    }
    return this.#lastSoa.data;
  }

  /** Resolves a PTR query. Returns undefined for addresses outside the cluster, to forward them. */
  #reverse(question: Question, name: Name): Answer | undefined {
    const address = question.type === recordType.ptr ? reversedAddress(name) : undefined;
    const names = address === undefined ? [] : this.#options.cluster.index.namesOf(address);
    return names.length === 0 ? undefined : success(names.map((data) => this.#record(question.name, question.type, data)));
  }

  /** Shuffles A and AAAA records, so that clients that use the first one spread their load. */
  #select({ name, type }: Question, { data }: RecordSet): ResourceRecord[] {
    const found = data.get(type) ?? [];
    if (found.length === 0) return (data.get(recordType.cname) ?? []).map((alias) => this.#record(name, recordType.cname, alias));
    const ordered = type === recordType.a || type === recordType.aaaa ? shuffled(found, this.#options.random) : found;
    return ordered.map((value) => this.#record(name, type, value));
  }

  #hosts({ type }: Question, { hosts }: RecordSet): ResourceRecord[] {
    if (type !== recordType.srv && type !== recordType.ns) return [];
    return hosts.map(({ name, address }) => this.#record(name, addressType(address), address));
  }

  #record(name: Name, type: number, data: string): ResourceRecord {
    const ttl = type === recordType.txt ? schemaVersion.ttlSeconds : this.#options.ttlSeconds;
    return { name, type, class: classInternet, ttl, data };
  }
}
