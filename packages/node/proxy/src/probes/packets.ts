import type { IpFamily } from '@flotilla/base';

/**
 * Probes and replies both go from `send` to `receive`. Connection tracking therefore never sees a flow in both
 * directions, and a firewall judges each packet as it would a new connection.
 */
export const probePorts = { send: 10_260, receive: 10_261 } as const;

export type ProbeSize = 'small' | 'full';

/** A packet starts with its kind, its size, and the token of the node that probes. A reply has nothing else. */
export const tokenBytes = 8;
const headerBytes = 2 + tokenBytes;
const kinds = { probe: 1, reply: 2 } as const;
const ipAndUdpBytes = { IPv4: 28, IPv6: 48 } as const;

export function encodeProbe(token: Buffer, size: ProbeSize, family: IpFamily, mtu: number): Buffer {
  const packet = Buffer.alloc(size === 'full' ? mtu - ipAndUdpBytes[family] : headerBytes);
  packet.set([kinds.probe, size === 'full' ? 1 : 0, ...token]);
  return packet;
}

/** @returns undefined unless the packet is a probe. A reply is never larger than its probe, and gets no reply. */
export function replyTo(packet: Buffer): Buffer | undefined {
  if (packet.length < headerBytes || packet[0] !== kinds.probe) return undefined;
  return Buffer.from([kinds.reply, ...packet.subarray(1, headerBytes)]);
}

/** @returns the size of the probe that arrived, if the packet is a reply with this token */
export function repliedSize(packet: Buffer, token: Buffer): ProbeSize | undefined {
  if (packet[0] !== kinds.reply || !packet.subarray(2).equals(token)) return undefined;
  return packet[1] === 1 ? 'full' : 'small';
}

/** An OPT record for 512 bytes, without which a response has no Extended DNS Error. */
const edns = [0, 0, 41, 2, 0, 0, 0, 0, 0, 0, 0];

/** A recursive DNS query. */
export function dnsQuery(id: number, name: string, type: 'A' | 'PTR'): Buffer {
  const labels = name.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]);
  return Buffer.from([id >> 8, id & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, 1, ...labels, 0, 0, type === 'A' ? 1 : 12, 0, 1, ...edns]);
}

/** @returns undefined unless the packet is the response to one of those queries */
export function isServerFailure(packet: Buffer, ids: readonly number[]): boolean | undefined {
  if (packet.length < 12 || !ids.includes(packet.readUInt16BE(0))) return undefined;
  return (packet.readUInt8(3) & 0x0f) === 2;
}
