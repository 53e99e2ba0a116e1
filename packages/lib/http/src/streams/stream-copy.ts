import type { Duplex, Readable, Writable } from 'node:stream';

/** Larger chunks are split, so that a destination never has to frame or queue more than this. */
const writeBytesMax = 64 * 1024;
/**
 * How many bytes `settle` discards for a closed destination before it treats the source as endless and
 * destroys it. This exceeds the socket buffers of all hops.
 */
const discardBytesMax = 16 * 1024 * 1024;
/** How long a half-closed tunnel stays open while no byte is delivered. */
const halfClosedIdleMs = 30_000;

/** Divides a chunk into the pieces that are written separately. */
export type Splitter = (chunk: Buffer) => readonly Buffer[];

/**
 * Copies one direction of a connection, with backpressure.
 *
 * Unlike `pipeline`, it destroys neither stream, because either may be a duplex whose other
 * direction still has data. When the source ends or fails, the destination is flushed and ended.
 * When the destination fails, the rest is read and discarded: closing a socket that has unread
 * input resets it, and the reset discards the output that the peer has not received yet.
 */
export class StreamCopy {
  /** Resolves when the source has ended and the destination is flushed or closed. Never rejects. */
  readonly done: Promise<void>;
  readonly #from: Readable;
  #writing = false;
  #deliveredBytes = 0;
  #discardBudget = Number.POSITIVE_INFINITY;

  /** @param to the destination; if undefined, the source is read and discarded */
  constructor(from: Readable, to: Writable | undefined, split: Splitter = (chunk) => [chunk]) {
    this.#from = from;
    // Ignore error events, because a failure also shows as the end of the source or as a failed write.
    from.on('error', () => {});
    to?.on('error', () => {});
    this.done = this.#run(to, split);
  }

  /**
   * Waits for `done`, unless nothing is delivered for `idleMs`. A slow destination does not count
   * as idle. A source that keeps sending to a closed destination is destroyed.
   */
  async settle(idleMs: number): Promise<void> {
    this.#discardBudget = discardBytesMax;
    let timer: NodeJS.Timeout | undefined;
    const idle = new Promise<void>((resolve) => {
      let seen = this.#deliveredBytes;
      timer = setInterval(() => {
        if (seen === this.#deliveredBytes && !this.#writing) resolve();
        seen = this.#deliveredBytes;
      }, idleMs).unref();
    });
    await Promise.race([this.done, idle]);
    clearInterval(timer);
  }

  async #run(to: Writable | undefined, split: Splitter): Promise<void> {
    try {
      for await (const chunk of this.#from.iterator({ destroyOnReturn: false })) {
        for (const piece of split(chunk)) await this.#deliver(to, piece);
      }
    } catch {
      // Treat a failed or destroyed source as ended. The caller can read the error from the stream's `errored`.
    }
    this.#writing = true;
    if (to !== undefined) await endAndFlush(to);
  }

  async #deliver(to: Writable | undefined, piece: Buffer): Promise<void> {
    this.#writing = true;
    for (let start = 0; start < piece.length; start += writeBytesMax) {
      const part = piece.subarray(start, start + writeBytesMax);
      if (to !== undefined && (await writeAndFlush(to, part))) this.#deliveredBytes += part.length;
      else this.#discardBudget -= part.length;
    }
    this.#writing = false;
    if (this.#discardBudget < 0) this.#from.destroy();
  }
}

/**
 * Writes a chunk and waits until it is flushed.
 * @returns false if the stream has ended or failed
 */
export async function writeAndFlush(to: Writable, chunk: Uint8Array | string): Promise<boolean> {
  return to.writable && completion(to, (done) => to.write(chunk, done));
}

/** Ends a stream, unless it has ended or failed, and waits until it is flushed or closed. */
export async function endAndFlush(to: Writable): Promise<void> {
  if (to.writable) await completion(to, (done) => to.end(done));
}

/**
 * Runs a write or end operation, and resolves to true if it succeeded. Also listens for 'close', because a
 * destroyed stream may never call back.
 */
function completion(stream: Writable, operation: (done: (error?: Error | null) => void) => void): Promise<boolean> {
  return new Promise((resolve) => {
    const closed = () => resolve(false);
    stream.once('close', closed);
    operation((error) => {
      stream.off('close', closed);
      resolve(!error);
    });
  });
}

export interface TunnelOptions {
  /** Divides each chunk from the backend into pieces that are written to the client separately. */
  readonly split?: Splitter | undefined;
  readonly idleMs?: number;
}

/**
 * Copies between two connections in both directions, then destroys them. The end of one direction
 * is forwarded as a half-close; the other continues until it ends too, or is idle.
 */
export async function tunnel(client: Duplex, backend: Duplex, options: TunnelOptions = {}): Promise<void> {
  const { split, idleMs = halfClosedIdleMs } = options;
  client.allowHalfOpen = true;
  backend.allowHalfOpen = true;
  const copies = [new StreamCopy(client, backend), new StreamCopy(backend, client, split)];
  await Promise.race(copies.map((copy) => copy.done));
  await Promise.all(copies.map((copy) => copy.settle(idleMs)));
  client.destroy();
  backend.destroy();
}
