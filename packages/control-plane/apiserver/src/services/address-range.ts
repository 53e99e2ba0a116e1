import { type Cidr, cidrAddress, cidrOf, cidrSize, isStandardAddress, parseAddress } from '@flotilla/base';

/** Dynamic allocation uses only the start of a larger range, so that an index is a small integer. */
const addressesMax = 2 ** 30;

/** A Service CIDR. Its network address and IPv4's broadcast address are never allocated. */
export class AddressRange {
  readonly #range: Cidr;
  /** The offset of the last allocatable address. */
  readonly #last: bigint;
  readonly cidr: string;

  /** @param cidr the range in CIDR notation, such as `10.96.0.0/16` */
  constructor(cidr: string) {
    this.cidr = cidr;
    this.#range = cidrOf(cidr);
    this.#last = cidrSize(this.#range) - (this.#range.family === 4 ? 2n : 1n);
  }

  /** The number of addresses for dynamic allocation. */
  get size(): number {
    return Math.min(Number(this.#last), addressesMax);
  }

  /** Returns the allocatable address at `index`, which must be in [0, size). */
  at(index: number): string {
    return cidrAddress(this.#range, index + 1);
  }

  contains(text: string): boolean {
    const address = isStandardAddress(text) ? parseAddress(text) : undefined;
    if (address?.family !== this.#range.family) return false;
    const offset = address.value - this.#range.value;
    return offset > 0 && offset <= this.#last;
  }

  /**
   * The size of the static band at the start of the range, min(max(16, size/16), 256) as in
   * Kubernetes. Dynamic allocation uses it only when the rest is full.
   */
  get reserved(): number {
    return Math.min(Math.max(16, Number(cidrSize(this.#range) / 16n)), 256, this.size - 1);
  }
}
