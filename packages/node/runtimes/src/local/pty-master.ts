import { readSync, writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';

/**
 * The backoff for retrying writes to a terminal whose buffer is full. Node.js cannot poll a terminal's master
 * for writability.
 */
const retryMs = { min: 1, max: 50 } as const;
/**
 * The most output to read from a closing terminal, in case a background process keeps writing. A terminal's
 * buffer is far smaller.
 */
const lastOutputBytesMax = 256 * 1024;
const readBytes = 4_096;

/** The private fields of node-pty's terminal. */
interface PtyInternals {
  readonly _fd: number;
  readonly _socket: Socket;
}

/**
 * Works around two faults of node-pty. Its `write` blocks the event loop until the program reads,
 * and it discards unread output 200 ms after the program has exited.
 */
export class PtyMaster {
  readonly #fd: number;
  readonly #socket: Socket;
  #queue: Promise<void> = Promise.resolve();

  /** @param onLastOutput receives what is left in the kernel when the terminal closes */
  constructor(pty: object, onLastOutput: (data: Buffer) => void) {
    // The cast reads node-pty's private fields, which is safe because its version is pinned.
    const { _fd: fd, _socket: socket } = pty as PtyInternals;
    this.#fd = fd;
    this.#socket = socket;
    const destroy = socket.destroy.bind(socket);
    socket.destroy = (error) => {
      if (!socket.destroyed) this.#readRest(onLastOutput);
      return destroy(error);
    };
  }

  /** Resolves when the terminal has accepted all the data, or is closed. Writes keep their order. */
  write(data: Buffer): Promise<void> {
    this.#queue = this.#queue.then(() => this.#write(data));
    return this.#queue;
  }

  async #write(data: Buffer): Promise<void> {
    let delayMs: number = retryMs.min;
    // Stop writing once the socket is destroyed, because its descriptor number may then belong to another file.
    for (let offset = 0; offset < data.length && !this.#socket.destroyed; ) {
      try {
        offset += writeSync(this.#fd, data, offset);
        delayMs = retryMs.min;
      } catch (error) {
        // Any error but EAGAIN means that the terminal was closed, so drop the data.
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return;
        await setTimeout(delayMs);
        delayMs = Math.min(2 * delayMs, retryMs.max);
      }
    }
  }

  #readRest(onOutput: (data: Buffer) => void): void {
    // Drain the socket's buffer first. Each `read()` delivers its chunk through a `data` event.
    while (this.#socket.readableLength > 0 && this.#socket.read() !== null);
    try {
      for (let total = 0; total < lastOutputBytesMax; ) {
        const buffer = Buffer.alloc(readBytes);
        const length = readSync(this.#fd, buffer);
        if (length === 0) return;
        onOutput(buffer.subarray(0, length));
        total += length;
      }
    } catch {
      // EAGAIN or EIO: the terminal is empty.
    }
  }
}
