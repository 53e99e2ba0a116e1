import type { Draft, KubernetesObject, Service, ServiceCIDR } from '@flotilla/api';
import { ipv4Range, type Random } from '@flotilla/base';
import type { KeyValueStore } from '@flotilla/store-client';
import type { Companion } from '../storage/object-store.js';
import type { WriteHook } from '../storage/write-hook.js';
import { AddressRange } from './address-range.js';
import { Allocator } from './allocator.js';
import { ClusterIps } from './cluster-ips.js';
import { type NodePortRange, NodePorts } from './node-ports.js';

export interface ServiceHookOptions {
  readonly store: KeyValueStore;
  readonly prefix: string;
  readonly random: Random;
  readonly clusterIpRange: string;
  /**
   * Lists the ServiceCIDRs. Their IPv4 ranges are used once `clusterIpRange` is full, or if a Service
   * requests an address in them.
   */
  serviceCidrs(): Promise<readonly ServiceCIDR[]>;
  /** The range from which node ports are allocated, inclusive at both ends. */
  readonly nodePorts: NodePortRange;
}

/** Allocates and releases cluster IPs and node ports as Services are written and deleted. */
export function serviceHook(options: ServiceHookOptions): WriteHook {
  const { store, prefix, random, nodePorts } = options;
  const primary = new AddressRange(options.clusterIpRange);
  const addresses = new ClusterIps(
    async () => [primary, ...usableRanges(await options.serviceCidrs()).filter(({ cidr }) => cidr !== primary.cidr)],
    new Allocator(store, `${prefix}/ranges/serviceips/`, random),
  );
  const ports = new NodePorts(nodePorts, new Allocator(store, `${prefix}/ranges/servicenodeports/`, random));

  async function complete(service: Draft<Service>, old: Service | undefined): Promise<Companion> {
    const { namespace = '', name = '' } = service.metadata ?? {};
    const owner = `${namespace}/${name}`;
    return merge(await addresses.complete(service, old, owner), await ports.complete(service, old, owner));
  }

  // The casts are safe: this hook is registered only for Services.
  return {
    create: (draft: Draft<KubernetesObject>) => complete(draft as Draft<Service>, undefined),
    update: (draft: Draft<KubernetesObject>, old) => complete(draft as Draft<Service>, old as Service),
    delete: (object) => merge(addresses.release(object as Service), ports.release(object as Service)),
  };
}

function usableRanges(serviceCidrs: readonly ServiceCIDR[]): readonly AddressRange[] {
  return serviceCidrs
    .flatMap(({ metadata, spec }) => (metadata.deletionTimestamp === undefined ? (spec.cidrs ?? []) : []))
    .filter((cidr) => !cidr.includes(':') && ipv4Range(cidr).size >= 4)
    .map((cidr) => new AddressRange(cidr));
}

function merge(...companions: readonly Companion[]): Companion {
  return {
    compare: companions.flatMap(({ compare }) => compare),
    operations: companions.flatMap(({ operations }) => operations),
  };
}
