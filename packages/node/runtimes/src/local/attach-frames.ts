/** Frame types of the attach protocol. A frame is a type byte, a 32-bit length and the payload. */
export const attachKinds = {
  /** The client's first frame: JSON that says which of `stdin`, `stdout` and `stderr` it wants. */
  open: 0,
  stdin: 1,
  /** To the shim: EOF on stdin. */
  stdinEnd: 2,
  /** To the shim: the terminal size, as JSON. */
  resize: 3,
  stdout: 4,
  stderr: 5,
  /** The server's last frame to a client that stopped reading. That client misses the rest of the output. */
  dropped: 6,
} as const;

export interface AttachFrame {
  readonly kind: number;
  readonly data: Buffer;
}

const headBytes = 5;

export function encodeAttachFrame(kind: number, data: Buffer): Buffer {
  const head = Buffer.alloc(headBytes);
  head.writeUInt8(kind);
  head.writeUInt32BE(data.length, 1);
  return Buffer.concat([head, data]);
}

/** Splits a byte stream into frames. Both ends are trusted, so lengths are not validated. */
export class AttachFrameReader {
  #rest: Buffer = Buffer.alloc(0);

  *push(chunk: Buffer): Generator<AttachFrame, void, undefined> {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= headBytes) {
      const end = headBytes + this.#rest.readUInt32BE(1);
      if (this.#rest.length < end) return;
      yield { kind: this.#rest.readUInt8(0), data: this.#rest.subarray(headBytes, end) };
      this.#rest = this.#rest.subarray(end);
    }
  }
}
