import { type Clock, errorMessage, familyOf, hostCidr, isIpv4, type Logger, sleepUnlessAborted } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import {
  addAddress,
  announceAddress,
  findInterface,
  isAddressMissing,
  type NetworkInterface,
  removeAddress,
} from '@flotilla/system';

export interface AnnouncerOptions {
  readonly pool: readonly string[];
  /** Default: for each address, the interface whose subnet contains it. */
  readonly interfaceName: string | undefined;
  /** The kernel removes an address this long after its last refresh, so a leader that is killed or hangs stops answering ARP. */
  readonly lifetimeMs: number;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Attracts traffic for addresses to this host, by adding them to an interface and announcing them to its link. */
export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #interfaces = new Map<string, NetworkInterface>();
  readonly #held = new Set<string>();
  readonly #announced = new Set<string>();
  #wanted: readonly string[] = [];
  #stopped = false;
  #work: Promise<void> = Promise.resolve();

  /** @throws ConfigError if an address of the pool has no interface */
  constructor(options: AnnouncerOptions) {
    this.#options = options;
    const { pool, interfaceName } = options;
    for (const address of pool) {
      const found = findInterface(address, interfaceName);
      if (found === undefined)
        throw new ConfigError(
          interfaceName === undefined
            ? `cannot announce ${address}: it is this host's own address or outside its subnets; use free addresses of the subnet, or set --announce-interface`
            : `--announce-interface: this host has no interface "${interfaceName}" with an ${familyOf(address)} address other than ${address}`,
        );
      this.#interfaces.set(address, found);
    }
  }

  /** Replaces the set of addresses that this host announces. Failures are logged, and retried with the next refresh. */
  set(addresses: readonly string[]): Promise<void> {
    this.#wanted = addresses;
    return this.#apply(false);
  }

  /** Refreshes the addresses until the signal aborts, then releases them. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, lifetimeMs } = this.#options;
    while (!signal.aborted) {
      await this.#apply(true);
      await sleepUnlessAborted(clock, lifetimeMs / 3, signal);
    }
    this.#stopped = true;
    await this.#apply(false);
  }

  #apply(refresh: boolean): Promise<void> {
    this.#work = this.#work.then(async () => {
      const wanted = this.#stopped ? [] : this.#wanted;
      await Promise.all(
        [...this.#interfaces].map(async ([address, device]) => {
          if (!wanted.includes(address)) {
            this.#announced.delete(address);
            if (this.#held.delete(address)) await this.#release(address, device);
          } else if (refresh || !this.#held.has(address)) await this.#hold(address, device);
        }),
      );
    });
    return this.#work;
  }

  async #release(address: string, device: NetworkInterface): Promise<void> {
    await removeAddress(device, hostCidr(address)).catch((error: unknown) =>
      this.#options.log.warn({ address, reason: errorMessage(error) }, 'failed to release a load balancer address; it expires'),
    );
  }

  async #hold(address: string, device: NetworkInterface): Promise<void> {
    const { lifetimeMs, log } = this.#options;
    const seconds = String(Math.ceil(lifetimeMs / 1_000));
    try {
      if (isAddressMissing(device, address) && this.#announced.delete(address))
        log.warn({ address, interface: device.name }, 'a load balancer address was removed; restoring it');
      // A deprecated IPv6 address is never chosen as a source, and one without duplicate detection works immediately.
      const preferred = isIpv4(address) ? [seconds] : ['0', 'nodad'];
      await addAddress(device, hostCidr(address), ['valid_lft', seconds, 'preferred_lft', ...preferred]);
      this.#held.add(address);
      if (this.#announced.has(address)) return;
      await announceAddress(device, address);
      this.#announced.add(address);
      log.info({ address, interface: device.name }, 'announcing a load balancer address');
    } catch (error) {
      log.error({ address, reason: errorMessage(error) }, 'failed to announce a load balancer address; this needs root');
    }
  }
}
