import { ConnectionError, errorCodes } from './errors.js';
import { concurrentStreamsMax, endedEarlyMax } from './limits.js';

/** Tracks a connection's open and recently closed streams. */
export class StreamTable<Stream extends { readonly id: number }> {
  readonly #open = new Map<number, Stream>();
  /** Streams that the server closed before the client did. Late frames for them are dropped. */
  readonly #endedEarly = new Set<number>();
  #lastId = 0;
  #working = 0;

  /** The highest stream ID that the client has used. */
  get lastId(): number {
    return this.#lastId;
  }

  get empty(): boolean {
    return this.#open.size === 0;
  }

  /**
   * Whether the concurrency limit is reached. Handlers of canceled streams count too; otherwise a
   * client could start unlimited work by resetting its streams.
   */
  get full(): boolean {
    return Math.max(this.#open.size, this.#working) >= concurrentStreamsMax;
  }

  /** Returns the open streams as a new array, because streams may close during iteration. */
  all(): readonly Stream[] {
    return [...this.#open.values()];
  }

  workStarted(): void {
    this.#working++;
  }

  workEnded(): void {
    this.#working--;
  }

  /**
   * @returns undefined for a closed stream
   * @throws ConnectionError for an idle stream
   */
  get(id: number): Stream | undefined {
    const stream = this.#open.get(id);
    if (stream === undefined && (id > this.#lastId || id % 2 === 0)) {
      throw new ConnectionError(errorCodes.protocolError, 'a frame on an idle stream');
    }
    return stream;
  }

  /**
   * Classifies a header block received for stream `id`.
   * @returns `new` for a new stream, `late` for a block to drop, or the open stream that it is the
   *   trailers of
   * @throws ConnectionError if the stream is closed or its ID is not a client's
   */
  begin(id: number): Stream | 'new' | 'late' {
    if (id % 2 === 0)
      throw new ConnectionError(errorCodes.protocolError, 'HEADERS on a stream ID that is reserved for the server');
    if (id > this.#lastId) {
      this.#lastId = id;
      return 'new';
    }
    const stream = this.#open.get(id);
    if (stream !== undefined) return stream;
    if (this.#endedEarly.has(id)) return 'late';
    throw new ConnectionError(errorCodes.streamClosed, 'HEADERS on a closed stream');
  }

  add(stream: Stream): void {
    this.#open.set(stream.id, stream);
  }

  remove(id: number): void {
    this.#open.delete(id);
  }

  /** Records a stream that the client may not yet know is closed. */
  endedEarly(id: number): void {
    this.#endedEarly.add(id);
    if (this.#endedEarly.size <= endedEarlyMax) return;
    for (const oldest of this.#endedEarly) {
      this.#endedEarly.delete(oldest);
      return;
    }
  }

  mayBeLate(id: number): boolean {
    return this.#endedEarly.has(id);
  }

  /** Stops tracking a stream that the server closed first, once the client has reset it too. */
  forget(id: number): void {
    this.#endedEarly.delete(id);
  }
}
