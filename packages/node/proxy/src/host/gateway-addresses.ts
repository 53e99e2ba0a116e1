import { gatewaySettings, type Node, resourceTypes } from '@flotilla/api';
import { type Ip, isInCidr, isIpv4 } from '@flotilla/base';
import { gatewayIpv6Modes, type InformerFactory } from '@flotilla/client';
import { interfacesWith, isPublicAddress, stableIpv6Addresses } from '@flotilla/system';

type Mode = (typeof gatewayIpv6Modes)[number];

interface GatewayAddressesDeps {
  readonly factory: InformerFactory;
  /** This node's Node object. */
  own(): Node | undefined;
  /** Requests a sync of the Service rules and the firewall rules. */
  changed(): void;
  /** The lasting IPv6 addresses of the interfaces that have these addresses. */
  readonly ipv6Beside?: (addresses: readonly Ip[]) => readonly Ip[];
}

/** Finds the IPv6 addresses on which this node serves the gateway: those of the interfaces that serve it over IPv4. */
export class GatewayAddresses {
  readonly #deps: Required<GatewayAddressesDeps>;
  /** Undefined until the settings are listed. */
  #mode: Mode | undefined;
  #hasAny = false;

  constructor(deps: GatewayAddressesDeps) {
    this.#deps = { ipv6Beside: (addresses) => stableIpv6Addresses(interfacesWith(addresses)), ...deps };
    const { namespace, name, ipv6Key } = gatewaySettings;
    const settings = deps.factory.informer(resourceTypes.configMaps, { namespace, fieldSelector: `metadata.name=${name}` });
    const read = () => {
      const text = settings.list()[0]?.data?.[ipv6Key]?.trim() || 'auto';
      // The gateways report an invalid value.
      this.#mode = gatewayIpv6Modes.find((mode) => mode === text) ?? this.#mode ?? 'false';
      deps.changed();
    };
    settings.addHandler({ added: read, updated: read, deleted: read });
    void settings.synced(new AbortController().signal).then(read);
  }

  get isKnown(): boolean {
    return this.#mode !== undefined;
  }

  /** Whether the firewall has to admit the gateway's IPv6 clients. */
  readonly isServing = (): boolean => this.#hasAny && this.#mode !== 'false';

  readonly beside = (addresses: readonly Ip[]): readonly Ip[] => {
    const found = this.#permitted(addresses);
    if (found.length > 0 && !this.#hasAny) {
      this.#hasAny = true;
      this.#deps.changed();
    }
    return found;
  };

  #permitted(addresses: readonly Ip[]): readonly Ip[] {
    const { own, ipv6Beside } = this.#deps;
    if (this.#mode === undefined || this.#mode === 'false') return [];
    const all = ipv6Beside(addresses);
    if (this.#mode === 'true' || own()?.metadata.labels?.[gatewaySettings.ipv6Label] === 'true') return all;

    // No NAT hides a global IPv6 address, so it would publish a site that is private over IPv4.
    const alreadyPublic = ipv6Beside(addresses.filter((address) => isIpv4(address) && isPublicAddress(address)));
    return all.filter((address) => isInCidr(address, 'fc00::/7') || alreadyPublic.includes(address));
  }
}
