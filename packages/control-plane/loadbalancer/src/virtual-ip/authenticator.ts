import { createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';

// Packet: kind (1 byte), session (16), counter (6), payload, HMAC-SHA256 (32) over the sender's IP address and all of these.
const kinds = { data: 1, hello: 2, challenge: 3, response: 4 } as const;
const counterOffset = 17;
const payloadOffset = 23;
const macLength = 32;

export interface VerifiedPacket {
  /** The payload, if the packet is authentic and fresh. */
  readonly payload?: Buffer;
  /** A handshake packet to send. */
  readonly reply?: Buffer;
}

/**
 * Authenticates multicast packets among processes that share a secret. Replay protection needs no clocks and
 * no stored state: each process has a random session ID, and trusts a peer only after the peer has echoed
 * that ID in a handshake. From then on, the peer's packet counter must increase.
 */
export class Authenticator {
  readonly #key: Buffer;
  readonly #address: string;
  readonly #session = randomBytes(16);
  #counter = 0;
  /** The last counter of each trusted session. Only a restart of a peer adds an entry. */
  readonly #peers = new Map<string, number>();

  /**
   * @param scope separates groups that share a secret
   * @param address this host's IP address
   */
  constructor(secret: string, scope: string, address: string) {
    this.#key = Buffer.from(hkdfSync('sha256', secret, '', `flotilla virtual IP ${scope}`, 32));
    this.#address = address;
  }

  /**
   * Builds the packet that prompts peers to start a handshake early, so that they do not discard the first
   * payload as untrusted.
   */
  hello(): Buffer {
    return this.#packet(kinds.hello, Buffer.alloc(0));
  }

  seal(payload: Buffer): Buffer {
    return this.#packet(kinds.data, payload);
  }

  /**
   * Verifies a received packet, and returns its payload or a handshake reply.
   * @returns undefined unless the sender signed the packet with the shared key
   */
  open(packet: Buffer, sender: string): VerifiedPacket | undefined {
    if (packet.length < payloadOffset + macLength) return undefined;
    const signed = packet.subarray(0, -macLength);
    if (!timingSafeEqual(packet.subarray(-macLength), this.#mac(sender, signed))) return undefined;
    const [kind] = signed;
    const session = signed.subarray(1, counterOffset);
    const counter = signed.readUIntBE(counterOffset, 6);
    const payload = signed.subarray(payloadOffset);
    const last = this.#peers.get(session.toString('hex'));
    if (last !== undefined && counter <= last) return {};
    if (kind === kinds.challenge || kind === kinds.response) {
      if (!payload.equals(this.#session)) return {};
    } else if (last === undefined) return { reply: this.#packet(kinds.challenge, session) };
    this.#peers.set(session.toString('hex'), counter);
    if (kind === kinds.challenge) return { reply: this.#packet(kinds.response, session) };
    return kind === kinds.data ? { payload } : {};
  }

  #packet(kind: number, payload: Buffer): Buffer {
    const signed = Buffer.concat([Buffer.of(kind), this.#session, Buffer.alloc(6), payload]);
    signed.writeUIntBE(++this.#counter, counterOffset, 6);
    return Buffer.concat([signed, this.#mac(this.#address, signed)]);
  }

  #mac(sender: string, signed: Buffer): Buffer {
    return createHmac('sha256', this.#key).update(`${sender}\0`).update(signed).digest();
  }
}
