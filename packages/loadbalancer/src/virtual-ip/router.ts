/** `fault`: not fit to hold the address, however alone it is. */
export type Role = 'fault' | 'backup' | 'master';

export interface RouterSettings {
  /** 1 to 254; the highest that is healthy holds the address. */
  readonly priority: number;
  /** Whether it takes the address from a lower one that holds it. */
  readonly preempt: boolean;
  /** Between two advertisements. */
  readonly intervalMs: number;
  /** This host's own; where two equals hold the virtual one at once, the higher keeps it. */
  readonly address: string;
}

/** What a master says, again and again. Priority 0: it gives the address up. */
export interface Advertisement {
  readonly priority: number;
  readonly intervalMs: number;
  readonly address: string;
}

/** What has to be done, in this order. `take` and `leave` are about the address, `announce` tells the neighbours where it is. */
export type Action = 'take' | 'announce' | 'advertise' | 'resign' | 'leave';

/** So many advertisements may be lost before a master counts as gone. */
const silentIntervals = 3;

/**
 * Who of several hosts has an address that all of them could have: the rules of VRRP (RFC 5798, section 6.4). Synchronous and without a clock
 * of its own.
 */
export class VirtualRouter {
  readonly #settings: RouterSettings;
  /** Starts as configured; tracked scripts change it. */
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

  /** When `tick` has something to do. */
  get dueMs(): number {
    return this.#dueMs;
  }

  /** Says whether this host could serve who comes to the address. */
  healthy(fit: boolean, nowMs: number): readonly Action[] {
    if (fit === (this.#role !== 'fault')) return [];
    const was = this.#role;
    if (fit) return this.#wait(nowMs, this.#settings.intervalMs);
    this.#role = 'fault';
    this.#dueMs = Number.POSITIVE_INFINITY;
    return was === 'master' ? ['resign', 'leave'] : [];
  }

  tick(nowMs: number): readonly Action[] {
    if (nowMs < this.#dueMs) return [];
    const was = this.#role;
    this.#role = 'master';
    this.#dueMs = nowMs + this.#settings.intervalMs;
    return was === 'master' ? ['advertise'] : ['take', 'advertise', 'announce'];
  }

  heard(other: Advertisement, nowMs: number): readonly Action[] {
    if (this.#role === 'fault') return [];
    if (this.#role === 'master') {
      if (other.priority === 0) return ['advertise'];
      // Who wins tells everybody anew: the neighbours may have believed the other.
      return this.#yieldsTo(other) ? ['leave', ...this.#wait(nowMs, other.intervalMs)] : ['advertise', 'announce'];
    }
    if (other.priority === 0) this.#dueMs = nowMs + this.#skewMs(other.intervalMs);
    else if (!this.#settings.preempt || other.priority >= this.priority) this.#wait(nowMs, other.intervalMs);
    return [];
  }

  #wait(nowMs: number, intervalMs: number): readonly Action[] {
    this.#role = 'backup';
    this.#dueMs = nowMs + silentIntervals * intervalMs + this.#skewMs(intervalMs);
    return [];
  }

  /** The higher the priority, the sooner it steps in. */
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
