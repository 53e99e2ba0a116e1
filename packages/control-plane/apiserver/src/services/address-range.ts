import { addressAt, type Ipv4Range, inRange, ipv4Range } from '@flotilla/base';

/** An IPv4 range whose network and broadcast addresses are never allocated. */
export class AddressRange {
  readonly #range: Ipv4Range;
  readonly cidr: string;

  /** @param cidr the range in CIDR notation, such as `10.96.0.0/16` */
  constructor(cidr: string) {
    this.cidr = cidr;
    this.#range = ipv4Range(cidr);
    if (this.#range.size < 4) throw new RangeError(`the Service CIDR ${cidr} is too small`);
  }

  /** The number of allocatable addresses. */
  get size(): number {
    return this.#range.size - 2;
  }

  /** Returns the allocatable address at `index`, which must be in [0, size). */
  at(index: number): string {
    return addressAt(this.#range, index + 1);
  }

  contains(address: string): boolean {
    return inRange(this.#range, address) && ![0, this.#range.size - 1].map((at) => addressAt(this.#range, at)).includes(address);
  }

  /**
   * The size of the static band at the start of the range, min(max(16, size/16), 256) as in
   * Kubernetes. Dynamic allocation uses it only when the rest is full.
   */
  get reserved(): number {
    return Math.min(Math.max(16, Math.floor(this.#range.size / 16)), 256, this.size - 1);
  }
}
