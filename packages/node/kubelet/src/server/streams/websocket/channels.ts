import { Duplex } from 'node:stream';
import type { RawData, WebSocket } from 'ws';

/**
 * Encodes the channel number in a WebSocket message: as the first byte, or the first digit of a
 * text message.
 */
export interface ChannelCodec {
  encode(channel: number, data: Buffer): Buffer | string;
  /** @returns undefined if the message has no valid channel number */
  decode(message: Buffer): { readonly channel: number; readonly data: Buffer } | undefined;
}

export const binaryChannels: ChannelCodec = {
  encode: (channel, data) => Buffer.concat([Buffer.from([channel]), data]),
  decode: (message) => (message.length === 0 ? undefined : { channel: message.readUInt8(0), data: message.subarray(1) }),
};

/** `base64.channel.k8s.io`, for old browsers that can send only text messages. */
export const base64Channels: ChannelCodec = {
  encode: (channel, data) => `${channel}${data.toString('base64')}`,
  decode(message) {
    const channel = message.length === 0 ? Number.NaN : message.readUInt8(0) - 0x30;
    if (!(channel >= 0 && channel <= 9)) return undefined;
    return { channel, data: Buffer.from(message.toString('latin1', 1), 'base64') };
  },
};

/** A tunnel: every message belongs to channel 0, without a prefix. */
export const singleChannel: ChannelCodec = {
  encode: (_channel, data) => data,
  decode: (data) => ({ channel: 0, data }),
};

export function codecOf(protocol: string): ChannelCodec {
  return protocol.includes('base64') ? base64Channels : binaryChannels;
}

/** In `v5.channel.k8s.io`, the message `[255, n]` half-closes channel n. */
const closeChannel = 255;
const normalClosure = 1000;

/**
 * A WebSocket that carries several byte streams, as in `channel.k8s.io`. An unread channel blocks
 * the whole connection. When the connection closes, each channel ends after its buffered input.
 */
export class ChannelSocket {
  /** Resolves when the connection has closed, for any reason. */
  readonly closed: Promise<void>;
  readonly #socket: WebSocket;
  readonly #connection: Duplex;
  readonly #codec: ChannelCodec;
  readonly #channels = new Map<number, ChannelStream>();
  /** The numbers of the channels whose read buffer is full. The WebSocket is paused while there are any. */
  readonly #full = new Set<number>();

  /** @param connection the underlying stream of `socket` */
  constructor(socket: WebSocket, connection: Duplex, codec: ChannelCodec) {
    this.#socket = socket;
    this.#connection = connection;
    this.#codec = codec;
    socket.on('message', (message) => this.#receive(bytesOf(message)));
    // Errors need no handling: after a protocol error, ws sends a close frame with the reason and ends the connection.
    socket.on('error', () => {});
    this.closed = new Promise((resolve) => {
      socket.once('close', () => {
        for (const channel of this.#channels.values()) channel.disconnect();
        resolve();
      });
    });
  }

  channel(number: number): Duplex {
    const stream = new ChannelStream({
      send: (data, sent) => this.#socket.send(this.#codec.encode(number, data), () => sent()),
      wanted: () => {
        if (this.#full.delete(number) && this.#full.size === 0) this.#socket.resume();
      },
    });
    this.#channels.set(number, stream);
    return stream;
  }

  /** Sends a close frame and FIN after all output, and keeps reading until the client closes. */
  close(): void {
    this.#socket.close(normalClosure);
    this.#connection.end();
  }

  #receive(message: Buffer): void {
    const decoded = this.#codec.decode(message);
    if (decoded === undefined) return;
    const { channel, data } = decoded;
    if (channel === closeChannel) {
      this.#channels.get(data[0] ?? closeChannel)?.receiveEnd();
    } else if (data.length > 0 && this.#channels.get(channel)?.receive(data) === false) {
      this.#full.add(channel);
      this.#socket.pause();
    }
  }
}

interface ChannelTransport {
  /**
   * Sends data on the channel. Write errors are not reported, because they would destroy the stream with its
   * unread input. `ChannelStream.disconnect` closes it afterwards.
   */
  send(data: Buffer, sent: () => void): void;
  /** Releases backpressure: the channel accepts input again, or has closed. */
  wanted(): void;
}

class ChannelStream extends Duplex {
  readonly #transport: ChannelTransport;
  #ended = false;

  constructor(transport: ChannelTransport) {
    super();
    this.#transport = transport;
    this.on('error', () => {}); // Ignore the error from a write after the channel has closed.
  }

  /** @returns false when the buffer is full */
  receive(data: Buffer): boolean {
    return this.destroyed || this.#ended || this.push(data);
  }

  receiveEnd(): void {
    if (this.destroyed || this.#ended) return;
    this.#ended = true;
    this.push(null);
    this.#transport.wanted(); // Release backpressure here, because Node.js does not call `_read` after EOF.
  }

  /** Closes the stream once its buffered input has been read. */
  disconnect(): void {
    this.receiveEnd();
    if (this.readableLength === 0) this.destroy();
    else this.once('end', () => this.destroy());
  }

  override _read(): void {
    this.#transport.wanted();
  }

  override _write(data: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#transport.send(data, done);
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#transport.wanted();
    done(error);
  }
}

function bytesOf(message: RawData): Buffer {
  if (Buffer.isBuffer(message)) return message;
  return Array.isArray(message) ? Buffer.concat(message) : Buffer.from(message);
}
