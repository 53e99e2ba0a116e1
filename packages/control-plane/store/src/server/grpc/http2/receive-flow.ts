import { ConnectionError, errorCodes } from './errors.js';
import { windowUpdateFrame } from './frames.js';
import { connectionWindowBytes, largeMessagesBytesMax } from './limits.js';
import type { Output } from './output.js';

/** A stream's request for buffer space for a large message. */
export interface Reservation {
  readonly bytes: number;
  readonly granted: () => void;
}

/**
 * Inbound flow control of a connection. The window is replenished as data arrives; only large
 * messages queue for buffer space.
 */
export class ReceiveFlow {
  readonly #output: Output;
  #window = connectionWindowBytes;
  #reservedBytes = 0;
  readonly #reserved = new Set<Reservation>();
  readonly #queue = new Set<Reservation>();

  constructor(output: Output) {
    this.#output = output;
  }

  /** @throws ConnectionError when the peer sent more than it was allowed to */
  received(bytes: number): void {
    this.#window -= bytes;
    if (this.#window < 0) throw new ConnectionError(errorCodes.flowControlError, 'connection flow-control window exceeded');
    if (this.#window > connectionWindowBytes / 2) return;
    this.#output.write(windowUpdateFrame(0, connectionWindowBytes - this.#window));
    this.#window = connectionWindowBytes;
  }

  /**
   * Requests buffer space for a large message. Calls `reservation.granted` as soon as the space is available,
   * possibly synchronously.
   */
  reserve(reservation: Reservation): void {
    this.#queue.add(reservation);
    this.#grant();
  }

  release(reservation: Reservation): void {
    if (this.#reserved.delete(reservation)) this.#reservedBytes -= reservation.bytes;
    this.#queue.delete(reservation);
    this.#grant();
  }

  /**
   * Grants queued requests for buffer space in FIFO order. If no space is reserved, the next request is
   * granted however large it is.
   */
  #grant(): void {
    for (const next of this.#queue) {
      if (this.#reserved.size > 0 && this.#reservedBytes + next.bytes > largeMessagesBytesMax) return;
      this.#queue.delete(next);
      this.#reserved.add(next);
      this.#reservedBytes += next.bytes;
      next.granted();
    }
  }
}
