import type { Ip } from '@flotilla/base';
import { type InformerFactory, watchGatewayIpv6 } from '@flotilla/client';
import { interfacesWith, stableIpv6Addresses } from '@flotilla/system';

/** Finds the IPv6 addresses on which this node serves the gateway: those of the interfaces that serve it over IPv4. */
export class GatewayAddresses {
  readonly #isAllowed: () => boolean;
  readonly #changed: () => void;
  #hasAny = false;

  /** @param changed requests a sync of the Service rules and the firewall rules */
  constructor(factory: InformerFactory, changed: () => void) {
    this.#isAllowed = watchGatewayIpv6(factory, changed);
    this.#changed = changed;
  }

  /** Whether the firewall has to admit the gateway's IPv6 clients. */
  readonly isServing = (): boolean => this.#hasAny && this.#isAllowed();

  readonly beside = (addresses: readonly Ip[]): readonly Ip[] => {
    const found = this.#isAllowed() ? stableIpv6Addresses(interfacesWith(addresses)) : [];
    if (found.length > 0 && !this.#hasAny) {
      this.#hasAny = true;
      this.#changed();
    }
    return found;
  };
}
