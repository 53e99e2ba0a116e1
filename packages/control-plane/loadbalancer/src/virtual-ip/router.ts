/**
 * The VRRP state. `fault`: unhealthy, and so never master, even if it is the only host. `resigned`, which VRRP lacks: a former
 * master that keeps the virtual IP until another host has it. It repeats its resignation, so that a successor which it
 * cannot hear keeps correcting the ARP caches.
 */
export type Role = 'fault' | 'backup' | 'master' | 'resigned';

export interface RouterSettings {
  /** 1 to 254. The healthy host with the highest priority becomes master. */
  readonly priority: number;
  /** Whether to take over from a master with a lower priority. */
  readonly preempt: boolean;
  /** The advertisement interval. */
  readonly intervalMs: number;
  /** This host's IP. Between two masters of equal priority, the higher IP wins. */
  readonly address: string;
}

/** The master's periodic advertisement. Priority 0 means that it is resigning. */
export interface Advertisement {
  readonly priority: number;
  readonly intervalMs: number;
  readonly address: string;
}

/**
 * Effects to perform in order. `take` and `leave` add and remove the virtual IP, and `announce`
 * sends gratuitous ARP.
 */
export type Action = 'take' | 'announce' | 'advertise' | 'resign' | 'leave';

/** The master is presumed down after this many missed advertisements. */
const silentIntervals = 3;

/**
 * The VRRP state machine (RFC 5798, section 6.4), which elects the holder of a virtual IP. It is
 * synchronous, and callers pass in the time.
 */
export class VirtualRouter {
  readonly #settings: RouterSettings;
  /** The current VRRP priority: the configured one, adjusted by the weights of tracked scripts. */
  priority: number;
  #role: Role = 'fault';
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(settings: RouterSettings) {
    this.#settings = settings;
    this.priority = settings.priority;
  }

  get role(): Role {
    return this.#role;
  }

  /** The time at which `tick` must next be called. */
  get dueMs(): number {
    return this.#dueMs;
  }

  /**
   * Updates this host's health. An unhealthy master resigns.
   * @param awaitsSuccessor whether an unhealthy host keeps the virtual IP until another host advertises it
   */
  healthy(fit: boolean, nowMs: number, awaitsSuccessor = false): readonly Action[] {
    const was = this.#role;
    if (fit && was === 'resigned') return this.#advertise(nowMs);
    if (fit) return was === 'fault' ? this.#wait(nowMs, this.#settings.intervalMs) : [];

    if (awaitsSuccessor && was === 'resigned') return [];
    return awaitsSuccessor && was === 'master' ? this.#resign(nowMs) : this.#withdraw();
  }

  tick(nowMs: number): readonly Action[] {
    if (nowMs < this.#dueMs) return [];
    return this.#role === 'resigned' ? this.#resign(nowMs) : this.#advertise(nowMs);
  }

  #resign(nowMs: number): readonly Action[] {
    this.#role = 'resigned';
    this.#dueMs = nowMs + this.#settings.intervalMs;
    return ['resign'];
  }

  #withdraw(): readonly Action[] {
    const hasAddress = this.#role === 'master' || this.#role === 'resigned';
    this.#role = 'fault';
    this.#dueMs = Number.POSITIVE_INFINITY;
    return hasAddress ? ['resign', 'leave'] : [];
  }

  #advertise(nowMs: number): readonly Action[] {
    const was = this.#role;
    this.#role = 'master';
    this.#dueMs = nowMs + this.#settings.intervalMs;
    return was === 'master' ? ['advertise'] : ['take', 'advertise', 'announce'];
  }

  onAdvertisement(other: Advertisement, nowMs: number): readonly Action[] {
    if (this.#role === 'fault') return [];
    if (this.#role === 'resigned') return other.priority === 0 ? [] : this.#withdraw();
    if (this.#role === 'master') {
      // Of two holders, the one that remains resends gratuitous ARP, because ARP caches may point to the other.
      return this.#yieldsTo(other) ? ['leave', ...this.#wait(nowMs, other.intervalMs)] : ['advertise', 'announce'];
    }
    if (other.priority === 0) this.#dueMs = Math.min(this.#dueMs, nowMs + this.#skewMs(other.intervalMs));
    else if (!this.#settings.preempt || other.priority >= this.priority) this.#wait(nowMs, other.intervalMs);
    return [];
  }

  #wait(nowMs: number, intervalMs: number): readonly Action[] {
    this.#role = 'backup';
    this.#dueMs = nowMs + silentIntervals * intervalMs + this.#skewMs(intervalMs);
    return [];
  }

  /** VRRP's skew time: a backup with a higher priority takes over sooner. */
  #skewMs(intervalMs: number): number {
    return ((256 - this.priority) * intervalMs) / 256;
  }

  #yieldsTo({ priority, address }: Advertisement): boolean {
    if (priority !== this.priority) return priority > this.priority;
    return numberOf(address) > numberOf(this.#settings.address);
  }
}

function numberOf(address: string): number {
  return address.split('.').reduce((number, octet) => number * 256 + Number(octet), 0);
}
