import { ConnectionError, errorCodes } from './errors.js';
import { defaultFrameBytes, defaultWindowBytes, windowBytesMax } from './frames.js';

interface BlockedStream {
  flush(): void;
}

/**
 * Outbound flow control of a connection (RFC 9113 §5.2), and the streams that are blocked by it.
 */
export class SendFlow {
  /** Bytes that may be sent now, on all streams together. */
  window = defaultWindowBytes;
  /** Initial send window of a new stream. */
  streamWindow = defaultWindowBytes;
  frameBytesMax = defaultFrameBytes;
  /** Total bytes, across all streams, that are queued until flow control allows sending them. */
  queuedBytes = 0;
  readonly #waiting = new Set<BlockedStream>();

  /** Calls `stream.flush` when the connection's window opens. */
  wait(stream: BlockedStream): void {
    this.#waiting.add(stream);
  }

  forget(stream: BlockedStream): void {
    this.#waiting.delete(stream);
  }

  /** @throws ConnectionError if the window exceeds the protocol's maximum */
  grow(increment: number): void {
    this.window += increment;
    if (this.window > windowBytesMax)
      throw new ConnectionError(errorCodes.flowControlError, 'connection flow-control window overflow');
    for (const stream of [...this.#waiting]) {
      if (this.window <= 0) return;
      this.#waiting.delete(stream); // `flush` puts the stream back at the end of the queue if it has more to send.
      stream.flush();
    }
  }
}
