import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

// HTTP/2 framing, from RFC 9113.
const prefaceBytes = 24;
const frameHeaderBytes = 9;
const frameTypes = { headers: 1, continuation: 9 };
const flags = { endStream: 1, endHeaders: 4 };

/**
 * Replaces the headers of every HTTP/2 request on a connection with those of a POST to `path` (under 127 bytes).
 * Older versions of grpc-go send the path of a Unix socket as `:authority`, and Node.js resets such a stream.
 */
export function withFixedHeaders(socket: Socket, path: string): Duplex {
  // Indexes in HPACK's static table: 3 is POST, 6 is the http scheme, 4 names :path, and 1 names :authority.
  const literal = (index: number, value: string) => [index, value.length, ...Buffer.from(value)];
  const block = Buffer.from([0x80 | 3, 0x80 | 6, ...literal(4, path), ...literal(1, 'localhost')]);
  const rewrite = (frame: Buffer) => {
    const rewritten = Buffer.concat([frame.subarray(0, frameHeaderBytes), block]);
    rewritten.writeUIntBE(block.length, 0, 3);
    rewritten.writeUInt8((frame.readUInt8(4) & flags.endStream) | flags.endHeaders, 4);
    return rewritten;
  };

  const connection = new Duplex({
    read: () => void socket.resume(),
    write: (chunk: Buffer, _encoding, done) => void socket.write(chunk, done),
    final: (done) => void socket.end(done),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });

  let pending = Buffer.alloc(0);
  let isPreface = true;
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= frameHeaderBytes) {
      const size = isPreface ? prefaceBytes : frameHeaderBytes + pending.readUIntBE(0, 3);
      if (pending.length < size) return;
      const frame = pending.subarray(0, size);
      const type = isPreface ? undefined : frame[3];
      pending = pending.subarray(size);
      isPreface = false;
      if (type === frameTypes.continuation) continue;
      if (!connection.push(type === frameTypes.headers ? rewrite(frame) : frame)) socket.pause();
    }
  });

  for (const event of ['error', 'close']) socket.on(event, () => connection.destroy());
  return connection;
}
