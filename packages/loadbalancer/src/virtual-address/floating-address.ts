import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Cancel, Clock, Logger } from '@flotilla/base';
import { listenError } from '@flotilla/process';
import { Election, type ElectionSettings } from './election.js';
import { addAddress, announceAddress, type NetworkInterface, removeAddress } from './network-interface.js';
import type { Role } from './router.js';

export interface FloatingOptions extends Omit<ElectionSettings, 'address'> {
  readonly networkInterface: NetworkInterface;
  readonly clock: Clock;
  readonly log: Logger;
  /** Whether this host could serve who comes to the address. */
  readonly isFit: () => boolean;
}

/** Of those for private use (RFC 2365); packets do not leave the network. */
const group = '239.255.86.82';
const port = 8_682;
/** Between two questions whether this host is fit. */
const fitnessMs = 200;
const warningIntervalMs = 60_000;

/** Holds an address while this host should have it, and lets go when another one does. */
export class FloatingAddress {
  readonly #options: FloatingOptions;
  readonly #election: Election;
  readonly #socket: Socket;
  #warnedMs = Number.NEGATIVE_INFINITY;
  #cancel: Cancel = () => {};
  /** The system does one thing after the other. */
  #work: Promise<void> = Promise.resolve();
  readonly #waiting: ('take' | 'announce' | 'leave')[] = [];

  private constructor(options: FloatingOptions, socket: Socket) {
    this.#options = options;
    this.#socket = socket;
    this.#election = new Election(
      { ...options, address: options.networkInterface.address },
      {
        send: (packet) => this.#send(packet),
        change: (action) => this.#enqueue(action),
        distrusted: (sender) => this.#warnOf(sender),
      },
    );
    socket.on('message', (packet, { address }) => this.#election.receive(packet, address, this.#nowMs));
    socket.on('error', (error) => options.log.error({ err: error }, 'the virtual IP socket failed'));
    // A process that was killed may have left it here.
    this.#enqueue('leave');
    this.#look();
  }

  /** @throws ConfigError when the port is taken */
  static async open(options: FloatingOptions): Promise<FloatingAddress> {
    const socket = createSocket({ type: 'udp4', reuseAddr: true });
    const { address } = options.networkInterface;
    socket.bind(port, group);
    try {
      await once(socket, 'listening');
    } catch (error) {
      throw listenError(error, group, port);
    }
    socket.addMembership(group, address);
    socket.setMulticastInterface(address);
    socket.setMulticastLoopback(false);
    return new FloatingAddress(options, socket);
  }

  get role(): Role {
    return this.#election.router.role;
  }

  /** Gives it up at once, so that nobody has to wait for the silence. */
  async close(): Promise<void> {
    this.#cancel();
    this.#election.tick(false, this.#nowMs);
    await this.#work;
    await new Promise<void>((resolve) => this.#socket.close(() => resolve()));
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  #look(): void {
    const { clock, isFit } = this.#options;
    this.#election.tick(isFit(), this.#nowMs);
    this.#cancel = clock.after(Math.max(1, Math.min(fitnessMs, this.#election.router.dueMs - this.#nowMs)), () => this.#look());
  }

  #warnOf(sender: string): void {
    if (this.#nowMs - this.#warnedMs < warningIntervalMs) return;
    this.#warnedMs = this.#nowMs;
    this.#options.log.warn({ sender }, 'ignoring an unauthenticated claim to the virtual IP; give every balancer the same key');
  }

  #enqueue(action: 'take' | 'announce' | 'leave'): void {
    // An announcement can take a second. Repeats must not pile up in front of a later 'leave'.
    if (action === 'announce' && this.#waiting.at(-1) === action) return;
    this.#waiting.push(action);
    this.#work = this.#work.then(() => this.#change(this.#waiting.shift() ?? action));
  }

  #send(packet: Buffer): void {
    this.#socket.send(packet, port, group, (error) => {
      if (error !== null) this.#options.log.warn({ err: error }, 'failed to send a virtual IP advertisement');
    });
  }

  async #change(action: 'take' | 'announce' | 'leave'): Promise<void> {
    const { networkInterface, virtualAddress, log } = this.#options;
    const where = { address: virtualAddress, interface: networkInterface.name };
    try {
      if (action === 'announce') await announceAddress(networkInterface, virtualAddress);
      else if (action === 'leave') await removeAddress(networkInterface, virtualAddress);
      else {
        await addAddress(networkInterface, virtualAddress);
        log.info(where, 'the virtual address is here');
      }
    } catch (error) {
      log.error({ err: error, ...where }, `the virtual address: ${action} failed`);
    }
  }
}
