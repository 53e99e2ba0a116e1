const shortLengthMax = 125;
const mediumLength = 126;
const maskBytes = 4;

/** Splits a WebSocket byte stream at frame boundaries (RFC 6455 §5.2). */
export class FrameSplitter {
  readonly #header = Buffer.alloc(14);
  #headerBytes = 0;
  /** Remaining payload bytes of the current frame. */
  #bytesLeft = 0;

  /** Splits a chunk so that no piece spans two frames. */
  cut(chunk: Buffer): readonly Buffer[] {
    const pieces: Buffer[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length;) {
      if (this.#bytesLeft > 0) {
        const bytes = Math.min(this.#bytesLeft, chunk.length - at);
        at += bytes;
        this.#bytesLeft -= bytes;
      } else {
        this.#header[this.#headerBytes++] = chunk.readUInt8(at++);
        if (!this.#beginPayload()) continue;
      }
      if (this.#bytesLeft > 0) continue;
      pieces.push(chunk.subarray(start, at));
      start = at;
    }
    if (start < chunk.length) pieces.push(chunk.subarray(start));
    return pieces;
  }

  /** Reads the payload length from the buffered frame header. Returns false if the header is still incomplete. */
  #beginPayload(): boolean {
    if (this.#headerBytes < 2) return false;
    const second = this.#header.readUInt8(1);
    const length = second & 0x7f;
    const lengthBytes = extendedLengthBytes(length);
    if (this.#headerBytes < 2 + lengthBytes + (second > 0x7f ? maskBytes : 0)) return false;
    if (lengthBytes === 0) this.#bytesLeft = length;
    else this.#bytesLeft = lengthBytes === 2 ? this.#header.readUInt16BE(2) : Number(this.#header.readBigUInt64BE(2));
    this.#headerBytes = 0;
    return true;
  }
}

/** How many bytes after a header's 7-bit length hold the payload's real length (RFC 6455, section 5.2). */
function extendedLengthBytes(length: number): 0 | 2 | 8 {
  if (length <= shortLengthMax) return 0;
  return length === mediumLength ? 2 : 8;
}
