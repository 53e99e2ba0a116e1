/** Reads exact numbers of bytes from a stream of chunks. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #truncated: () => Error;
  #rest: Buffer = Buffer.alloc(0);

  /** @param truncated creates the error for a stream that ends too early */
  constructor(source: AsyncIterable<Buffer>, truncated: () => Error) {
    this.#chunks = source[Symbol.asyncIterator]();
    this.#truncated = truncated;
  }

  async isAtEnd(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return true;
      this.#rest = next.value;
    }
    return false;
  }

  /** Yields the next `bytes` bytes chunk by chunk, without concatenating them. */
  async *pieces(bytes: number): AsyncGenerator<Buffer> {
    for (let left = bytes; left > 0;) {
      if (await this.isAtEnd()) throw this.#truncated();
      const piece = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }

  async read(bytes: number): Promise<Buffer> {
    const pieces: Buffer[] = [];
    for await (const piece of this.pieces(bytes)) pieces.push(piece);
    return Buffer.concat(pieces);
  }

  /** Returns the bytes that have arrived and were not read yet. */
  readBuffered(): Buffer {
    const chunk = this.#rest;
    this.#rest = Buffer.alloc(0);
    return chunk;
  }

  async skip(bytes: number): Promise<void> {
    for await (const _ of this.pieces(bytes));
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
