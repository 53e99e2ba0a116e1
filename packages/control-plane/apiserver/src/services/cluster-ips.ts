import { type Draft, equalJson, invalid, type Service, type ServiceSpec, statusErrors } from '@flotilla/api';
import type { Companion } from '../storage/object-store.js';
import type { AddressRange } from './address-range.js';
import type { Allocator } from './allocator.js';

/** Allocates the cluster IPs of Services. */
export class ClusterIps {
  readonly #ranges: () => Promise<readonly AddressRange[]>;
  readonly #taken: Allocator;

  /** @param ranges returns the Service CIDRs in allocation order */
  constructor(ranges: () => Promise<readonly AddressRange[]>, taken: Allocator) {
    this.#ranges = ranges;
    this.#taken = taken;
  }

  /**
   * Assigns a cluster IP if the Service needs one.
   * @returns the allocation changes to commit together with the Service
   * @throws StatusError Invalid
   */
  async complete(service: Draft<Service>, old: Service | undefined, owner: string): Promise<Companion> {
    const before = addressOf(old);
    if (service.spec?.type !== 'ExternalName') await this.#choose(service, old);
    const after = addressOf(service);
    return this.#taken.exchange(before, after, owner);
  }

  release(service: Service): Companion {
    return this.#taken.release(addressOf(service));
  }

  async #choose(service: Draft<Service>, old: Service | undefined): Promise<void> {
    const spec = service.spec ?? {};
    service.spec = spec;
    spec.clusterIP ||= spec.clusterIPs?.[0];
    dropSecondaryFamily(spec, old);
    checkFamilies(service, old);
    const wanted = spec.clusterIP ?? '';
    // Check a requested cluster IP only if the Service had none, because validation rejects changing it.
    if (wanted !== '' && wanted !== 'None' && addressOf(old).length === 0) await this.#check(service, wanted);
    const address = wanted || (await this.#free());
    spec.clusterIP = address;
    if ((spec.clusterIPs ?? []).length === 0) spec.clusterIPs = [address];
    completeFamilies(spec);
  }

  async #free(): Promise<string> {
    for (const range of await this.#ranges()) {
      const address = await this.#taken.choose(range.size, range.reserved, (index) => range.at(index), []);
      if (address !== undefined) return address;
    }
    throw statusErrors.internalError('failed to allocate a serviceIP: range is full');
  }

  async #check(service: Draft<Service>, wanted: string): Promise<void> {
    const ranges = await this.#ranges();
    if (!ranges.some((range) => range.contains(wanted))) {
      throw refused(
        service,
        wanted,
        `the provided IP (${wanted}) is not in the valid range. The range of valid IPs is ${ranges.map(({ cidr }) => cidr).join(', ')}`,
      );
    }
    if ((await this.#taken.owner(wanted)) !== undefined) throw refused(service, wanted, 'provided IP is already allocated');
  }
}

/** A headless Service without a selector has manually managed endpoints, of any IP family. */
function hasManualEndpoints({ clusterIP, selector = {} }: Draft<ServiceSpec>): boolean {
  return clusterIP === 'None' && Object.keys(selector).length === 0;
}

/** An update to `SingleStack` that leaves `ipFamilies` unchanged keeps only the primary family. */
function dropSecondaryFamily(spec: Draft<ServiceSpec>, old: Service | undefined): void {
  const { ipFamilies = [], ipFamilyPolicy } = spec;
  if (ipFamilyPolicy === 'SingleStack' && equalJson(ipFamilies, old?.spec.ipFamilies)) spec.ipFamilies = ipFamilies.slice(0, 1);
}

/** Defaults `ipFamilyPolicy` and `ipFamilies`. */
function completeFamilies(spec: Draft<ServiceSpec>): void {
  const isManual = hasManualEndpoints(spec);
  spec.ipFamilyPolicy ??= isManual ? 'RequireDualStack' : 'SingleStack';
  const { ipFamilies = [] } = spec;
  const [primary = 'IPv4'] = ipFamilies;
  if (ipFamilies.length > 1) return;
  const isDualStack = isManual && spec.ipFamilyPolicy !== 'SingleStack';
  spec.ipFamilies = isDualStack ? [primary, primary === 'IPv4' ? 'IPv6' : 'IPv4'] : [primary];
}

/**
 * Rejects IPv6 and required dual-stack, since cluster IPs are IPv4 only. Headless Services without
 * a selector are exempt: they get no IP, and their endpoints are managed manually.
 * @throws StatusError Invalid
 */
function checkFamilies({ metadata, spec = {} }: Draft<Service>, old: Service | undefined): void {
  const { clusterIPs = [], ipFamilies = [], ipFamilyPolicy } = spec;
  if (hasManualEndpoints(spec)) return;
  // A Service that still prefers dual-stack keeps its families, for example when it gains a selector.
  const isUnchanged = (['ipFamilyPolicy', 'ipFamilies', 'clusterIPs'] as const).every((name) =>
    equalJson(spec[name], old?.spec[name]),
  );
  if (ipFamilyPolicy === 'PreferDualStack' && isUnchanged) return;
  const errors = ipFamilies.flatMap((family, index) =>
    family === 'IPv6' ? [invalid(`spec.ipFamilies[${index}]`, family, 'not configured on this cluster')] : [],
  );
  for (const [index, address] of clusterIPs.entries()) {
    // Skip addresses with an entry in `ipFamilies`: they are validated against that entry.
    if (index < ipFamilies.length || !address.includes(':') || old?.spec.clusterIPs?.includes(address) === true) continue;
    errors.push(invalid(`spec.clusterIPs[${index}]`, clusterIPs, 'IPv6 is not configured on this cluster'));
  }
  if (ipFamilyPolicy === 'RequireDualStack') {
    errors.push(invalid('spec.ipFamilyPolicy', ipFamilyPolicy, 'this cluster is not configured for dual-stack services'));
  }
  if (errors.length > 0) throw statusErrors.invalid({ group: '', kind: 'Service' }, metadata?.name ?? '', errors);
}

function refused(service: Draft<Service>, address: string, why: string): Error {
  const error = invalid('spec.clusterIPs', [address], `failed to allocate IP ${address}: ${why}`);
  return statusErrors.invalid({ group: '', kind: 'Service' }, service.metadata?.name ?? '', [error]);
}

function addressOf(service: Draft<Service> | Service | undefined): readonly string[] {
  const { type, clusterIP: address = '' } = service?.spec ?? {};
  return type === 'ExternalName' || address === '' || address === 'None' ? [] : [address];
}
