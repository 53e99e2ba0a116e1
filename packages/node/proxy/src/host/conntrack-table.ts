import { closeSync, constants, readSync, writeSync } from 'node:fs';
import { loadKoffi } from '@flotilla/process/load-koffi';
import type { Target } from '../plan/rule.js';

// From linux/netlink.h and linux/netfilter/nfnetlink_conntrack.h. Netlink headers are in host byte
// order, which is little-endian on x86-64 and arm64.
const afNetlink = 16;
const sockRaw = 3;
const sockCloexec = 0o2000000;
const netlinkNetfilter = 12;
const messageTypes = { entry: 0x100, get: 0x101 } as const;
const requestFlag = 1;
const afInet = 2;
const ipprotoTcp = 6;
/** The combined size of the netlink headers `nlmsghdr` and `nfgenmsg`. */
const headerBytes = 20;
const nested = 0x8000;
const tuples = { original: 1, reply: 2 } as const;
const tupleParts = { ip: 1, protocol: 2 } as const;
const ipFields = { source: 1, destination: 2 } as const;
const protocolFields = { number: 1, sourcePort: 2, destinationPort: 3 } as const;

/** Reads single conntrack entries over netlink. Running `conntrack` would cost a process for each. */
export class ConntrackTable {
  readonly #socket: number;
  readonly #response = Buffer.alloc(8_192);

  private constructor(socket: number) {
    this.#socket = socket;
  }

  static async open(): Promise<ConntrackTable> {
    const koffi = await loadKoffi();
    const openSocket = koffi.load(null).func('int socket(int, int, int)');
    const socket: number = openSocket(afNetlink, sockRaw | sockCloexec | constants.O_NONBLOCK, netlinkNetfilter);
    if (socket < 0) throw new Error(`failed to open a netfilter netlink socket: errno ${koffi.errno()}`);
    return new ConntrackTable(socket);
  }

  /**
   * The source address that an IPv4 TCP connection had before NAT.
   * @param peer the client, as `server` sees it
   * @returns undefined if the kernel reports no such connection
   */
  originalSource(server: Target, peer: Target): string | undefined {
    // Synchronous I/O does not block here, because the kernel queues its one response before the write returns.
    writeSync(this.#socket, getRequest(server, peer));
    const response = this.#response.subarray(0, readSync(this.#socket, this.#response));
    if (response.readUInt16LE(4) !== messageTypes.entry) return undefined;
    return valueAt(response.subarray(headerBytes), [tuples.original, tupleParts.ip, ipFields.source])?.join('.');
  }

  close(): void {
    closeSync(this.#socket);
  }
}

/** Requests the entry whose replies go from `source` to `destination`. */
function getRequest(source: Target, destination: Target): Buffer {
  const ipBytes = ({ ip }: Target) => Buffer.from(ip.split('.').map(Number));
  const portBytes = ({ port }: Target) => Buffer.of(port >> 8, port & 0xff);
  const tuple = attribute(
    tuples.reply | nested,
    attribute(
      tupleParts.ip | nested,
      attribute(ipFields.source, ipBytes(source)),
      attribute(ipFields.destination, ipBytes(destination)),
    ),
    attribute(
      tupleParts.protocol | nested,
      attribute(protocolFields.number, Buffer.of(ipprotoTcp)),
      attribute(protocolFields.sourcePort, portBytes(source)),
      attribute(protocolFields.destinationPort, portBytes(destination)),
    ),
  );
  const message = Buffer.concat([Buffer.alloc(headerBytes), tuple]);
  message.writeUInt32LE(message.length, 0);
  message.writeUInt16LE(messageTypes.get, 4);
  message.writeUInt16LE(requestFlag, 6);
  message.writeUInt8(afInet, 16);
  return message;
}

function attribute(type: number, ...parts: readonly Buffer[]): Buffer {
  const value = Buffer.concat(parts);
  const bytes = Buffer.alloc(aligned(4 + value.length));
  bytes.writeUInt16LE(4 + value.length, 0);
  bytes.writeUInt16LE(type, 2);
  value.copy(bytes, 4);
  return bytes;
}

/** Follows a path of attribute types through nested attributes. */
function valueAt(bytes: Buffer, [type, ...rest]: readonly number[]): Buffer | undefined {
  if (type === undefined) return bytes;
  for (let at = 0; at < bytes.length; at += aligned(bytes.readUInt16LE(at)))
    if ((bytes.readUInt16LE(at + 2) & ~nested) === type)
      return valueAt(bytes.subarray(at + 4, at + bytes.readUInt16LE(at)), rest);
  return undefined;
}

function aligned(length: number): number {
  return (length + 3) & ~3;
}
