import { errorCodes, StreamError } from './errors.js';
import {
  frameFlags,
  frameHeaderBytes,
  frameTypes,
  rstStreamFrame,
  windowBytesMax,
  windowUpdateFrame,
  writeFrameHead,
} from './frames.js';
import { connectionBufferedBytesMax, streamBufferedBytesMax, streamWindowBytes } from './limits.js';
import type { Output } from './output.js';
import type { ReceiveFlow, Reservation } from './receive-flow.js';
import type { SendFlow } from './send-flow.js';
import type { StreamTable } from './stream-table.js';

/** Callbacks from a stream to its handler. */
export interface StreamListener {
  /**
   * Handles a chunk of the request body.
   * @returns the bytes still missing from the current message; 0 if none is incomplete
   */
  data(bytes: Buffer): number;
  /** Called when the client has sent the whole request (END_STREAM). */
  end(): void;
  /** Called when writing may resume after `write` returned false. */
  drained(): void;
  /** The stream is closed: completed, reset, or its connection was lost. */
  closed(): void;
}

/** The connection methods that a stream uses. */
export interface StreamHost {
  readonly output: Output;
  readonly sending: SendFlow;
  readonly receiving: ReceiveFlow;
  /** Counts running request handlers towards the connection's limit on concurrent streams. */
  readonly streams: Pick<StreamTable<Stream>, 'workStarted' | 'workEnded'>;
  /** Called when a stream closes. `early` means that the client may still send frames for it. */
  ended(stream: Stream, early: boolean): void;
}

/**
 * The server's side of one HTTP/2 stream. Header blocks are passed HPACK-encoded. Calls after the
 * stream has ended are no-ops.
 */
export class Stream {
  readonly id: number;
  listener: StreamListener | undefined;
  readonly #host: StreamHost;
  readonly #declaredBytes: number | undefined;
  #receivedBytes = 0;
  #receiveWindow = streamWindowBytes;
  #missingBytes = 0;
  #reservation: Reservation | undefined;
  #remoteEnded = false;
  #sendWindow: number;
  #ended = false;
  #queue: Buffer[] = [];
  #queuedBytes = 0;
  #trailers: Buffer | undefined;
  #blocked = false;

  /** @param declaredBytes the request's content-length, if it has one */
  constructor(id: number, host: StreamHost, declaredBytes?: number) {
    this.id = id;
    this.#host = host;
    this.#declaredBytes = declaredBytes;
    this.#sendWindow = host.sending.streamWindow;
  }

  get remoteEnded(): boolean {
    return this.#remoteEnded;
  }

  get ended(): boolean {
    return this.#ended;
  }

  /**
   * Counts the handler towards the concurrency limit until `workEnded`, even if the client cancels
   * the request first.
   */
  workStarted(): void {
    this.#host.streams.workStarted();
  }

  workEnded(): void {
    this.#host.streams.workEnded();
  }

  // Inbound: the connection calls the following methods as the frames of the request arrive.

  /** @throws StreamError */
  receive(body: Buffer, frameBytes: number): void {
    this.#receiveWindow -= frameBytes;
    if (this.#receiveWindow < 0)
      throw new StreamError(this.id, errorCodes.flowControlError, 'stream flow-control window exceeded');
    this.#receivedBytes += body.length;
    const before = this.#missingBytes;
    this.#missingBytes = this.listener?.data(body) ?? 0;
    if (this.#missingBytes === 0 || this.#missingBytes > before) this.#release();
    if (this.#missingBytes > this.#receiveWindow) this.#reserve();
    else if (this.#receiveWindow < streamWindowBytes / 2) this.#grantWindow(streamWindowBytes);
  }

  /** @throws StreamError if the body length does not match content-length */
  receiveEnd(): void {
    if (this.#declaredBytes !== undefined && this.#declaredBytes !== this.#receivedBytes) {
      throw new StreamError(this.id, errorCodes.protocolError, 'the body length does not match content-length');
    }
    this.#remoteEnded = true;
    this.listener?.end();
  }

  #reserve(): void {
    if (this.#reservation !== undefined) return;
    this.#reservation = { bytes: this.#missingBytes, granted: () => this.#grantWindow(this.#missingBytes) };
    this.#host.receiving.reserve(this.#reservation);
  }

  #release(): void {
    const reservation = this.#reservation;
    this.#reservation = undefined;
    if (reservation !== undefined) this.#host.receiving.release(reservation);
  }

  #grantWindow(bytes: number): void {
    if (this.#ended || this.#remoteEnded || bytes <= this.#receiveWindow) return;
    this.#host.output.write(windowUpdateFrame(this.id, bytes - this.#receiveWindow));
    this.#receiveWindow = bytes;
  }

  // Outbound: the following methods write the frames of the response.

  /** Sends a complete response: headers, body, and the trailers that end the stream. */
  answer(headers: Buffer, body: Buffer, trailers: Buffer): void {
    const { sending, output } = this.#host;
    if (this.#ended) return;
    if (body.length > Math.min(this.#sendWindow, sending.window, sending.frameBytesMax)) {
      this.respond(headers);
      this.write(body);
      this.end(trailers);
      return;
    }
    sending.window -= body.length;
    const out = Buffer.allocUnsafe(3 * frameHeaderBytes + headers.length + body.length + trailers.length);
    let at = this.#put(out, 0, frameTypes.headers, frameFlags.endHeaders, headers);
    at = this.#put(out, at, frameTypes.data, 0, body);
    this.#put(out, at, frameTypes.headers, frameFlags.endHeaders | frameFlags.endStream, trailers);
    output.write(out);
    this.#finish();
  }

  #put(out: Buffer, at: number, type: number, flags: number, payload: Buffer): number {
    const start = writeFrameHead(out, at, payload.length, type, flags, this.id);
    out.set(payload, start);
    return start + payload.length;
  }

  respond(headers: Buffer): void {
    if (!this.#ended) this.#writeFrame(frameTypes.headers, frameFlags.endHeaders, headers);
  }

  /** @returns false if the caller must stop writing until `drained` is called */
  write(body: Buffer): boolean {
    if (this.#ended) return true;
    this.#queue.push(body);
    this.#queuedBytes += body.length;
    this.#host.sending.queuedBytes += body.length;
    this.flush();
    this.#blocked = !this.#hasRoom(1);
    return !this.#blocked;
  }

  /** Ends the stream once the queued body is sent. Only the first call's trailers are used. */
  end(trailers: Buffer): void {
    this.#trailers ??= trailers;
    this.flush();
  }

  /** Sends as much queued data as the stream and connection flow-control windows allow. */
  flush(): void {
    const { sending } = this.#host;
    while (!this.#ended && this.#queue.length > 0) {
      const allowed = Math.min(this.#sendWindow, sending.window, sending.frameBytesMax);
      if (allowed <= 0) {
        if (this.#sendWindow > 0) sending.wait(this);
        return;
      }
      this.#sendSome(allowed);
    }
    if (!this.#ended && this.#trailers !== undefined) {
      this.#writeFrame(frameTypes.headers, frameFlags.endHeaders | frameFlags.endStream, this.#trailers);
      this.#finish();
    }
  }

  #sendSome(allowed: number): void {
    const [first = Buffer.alloc(0)] = this.#queue;
    const part = first.subarray(0, allowed);
    if (part.length === first.length) this.#queue.shift();
    else this.#queue[0] = first.subarray(allowed);
    this.#queuedBytes -= part.length;
    this.#host.sending.queuedBytes -= part.length;
    this.#sendWindow -= part.length;
    this.#host.sending.window -= part.length;
    this.#writeFrame(frameTypes.data, 0, part);
  }

  /** Writes a frame without copying its payload, which may be large. */
  #writeFrame(type: number, flags: number, payload: Buffer): void {
    const head = Buffer.allocUnsafe(frameHeaderBytes);
    writeFrameHead(head, 0, payload.length, type, flags, this.id);
    this.#host.output.write(head);
    this.#host.output.write(payload);
  }

  /** @returns whether the send window stays within the protocol's maximum after `change` */
  fits(change: number): boolean {
    return this.#sendWindow + change <= windowBytesMax;
  }

  /**
   * Applies a WINDOW_UPDATE or a SETTINGS change to the send window.
   * @throws StreamError if the window exceeds the protocol's maximum
   */
  growSendWindow(change: number): void {
    if (!this.fits(change)) throw new StreamError(this.id, errorCodes.flowControlError, 'stream flow-control window overflow');
    this.#sendWindow += change;
    this.flush();
    this.drain();
  }

  /** Notifies a blocked listener that it may write again. */
  drain(): void {
    // Wait until the send buffers are half empty, so that the writer is not woken for every freed byte.
    if (!this.#blocked || this.#ended || !this.#hasRoom(2)) return;
    this.#blocked = false;
    this.listener?.drained();
  }

  #hasRoom(divisor: number): boolean {
    return (
      this.#queuedBytes <= streamBufferedBytesMax / divisor &&
      this.#host.output.unsentBytes <= connectionBufferedBytesMax / divisor
    );
  }

  /** Ends the stream at once, with an error code. */
  reset(code: number): void {
    if (this.#ended) return;
    this.#host.output.write(rstStreamFrame(this.id, code));
    this.#close(!this.#remoteEnded);
  }

  /** Closes the stream without sending a frame, after the peer reset it or disconnected. */
  abandon(): void {
    if (!this.#ended) this.#close(false);
  }

  #finish(): void {
    // The response is complete, so tell a client that is still sending its request to stop (RFC 9113 §8.1).
    if (!this.#remoteEnded) this.#host.output.write(rstStreamFrame(this.id, errorCodes.noError));
    this.#close(!this.#remoteEnded);
  }

  #close(early: boolean): void {
    this.#ended = true;
    this.#release();
    this.#host.sending.forget(this);
    this.#host.sending.queuedBytes -= this.#queuedBytes;
    this.#queuedBytes = 0;
    this.#queue = [];
    this.#host.ended(this, early);
    this.listener?.closed();
  }
}
