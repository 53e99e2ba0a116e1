import type { IncomingHttpHeaders } from 'node:http';
import type { Writable } from 'node:stream';
import { type Cancel, type Clock, errorMessage } from '@flotilla/base';
import { type HeaderList, headerObject } from '@flotilla/http';
import { idleTimeoutMs, responseBufferBytes } from '../limits.ts';
import type { Lease } from './attempts.ts';
import { countBodyGarbage } from './body-garbage.ts';
import { CompressedBody } from './compression/compressed-body.ts';
import { integrityFields } from './compression/compression.ts';
import { bodyTooLarge, type Exchange, ForwardError, isClientGone } from './exchange.ts';
import { responseHeaders, responseTrailers } from './headers.ts';
import type { PodMonitor } from './pod-monitor.ts';
import { isBodiless, type LastPart, writeHead } from './write-head.ts';

/** A request in flight to a backend, in either HTTP version. */
export interface Upstream {
  /** Receives the request body; null if there is none. */
  readonly body: Writable | null;
  readonly isHttp2?: boolean;
  pause(): void;
  resume(): void;
  abort(error: Error): void;
}

/** A connection for one request, in either HTTP version. */
export interface HttpLease extends Lease {
  /** True if the connection carried a request before, in which case the backend may have been closing it as idle. */
  readonly isReused: boolean;
  /** Sends the request, and resolves when the response has been relayed to the client. This ends the lease. */
  send(relay: Relay): Promise<void>;
}

/**
 * One attempt to proxy a request to a backend. It streams the request and response bodies with backpressure,
 * and enforces the idle timeouts and the body size limit.
 */
export class Relay {
  readonly exchange: Exchange;
  readonly #monitor: PodMonitor | undefined;
  readonly #clock: Clock;
  #upstream: Upstream | undefined;
  #upload: 'reading' | 'blocked' | 'done' = 'done';
  #uploadedBytes = 0;
  #download: 'waiting' | 'headers' | 'reading' | 'blocked' | 'done' = 'waiting';
  #isComplete = false;
  /** Takes the response body in place of the response, until the pod has sent all of it. */
  #compressed: CompressedBody | undefined;
  #ending: Promise<void> | undefined;
  #cancelTimer: Cancel | undefined;

  constructor(exchange: Exchange, clock: Clock, monitor: PodMonitor | undefined) {
    this.#monitor = monitor;
    this.exchange = exchange;
    this.#clock = clock;
  }

  /** Whether the backend may have seen the request. */
  get isSent(): boolean {
    return this.#upstream !== undefined;
  }

  /** Whether the pod has sent its whole response. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Set if the end of a complete response is still being compressed. */
  get ending(): Promise<void> | undefined {
    return this.#ending;
  }

  /** Starts relaying the request. Call it once the backend has accepted a connection. */
  start(upstream: Upstream): void {
    const { request, response } = this.exchange;
    this.#upstream = upstream;
    if (isClientGone(request) || response.headersSent) {
      this.#onClientGone();
      return;
    }
    this.#monitor?.expectResponse();
    response.on('close', this.#onClientGone);
    if (upstream.body !== null) {
      this.#upload = 'reading';
      upstream.body.on('drain', this.#onUploadDrain);
      request.on('data', this.#onUploadData).once('end', this.#onUploadEnd).resume();
    }
    this.#restartTimer();
  }

  /**
   * Sends the response headers to the client, and ends a response that can have nothing else.
   * @throws ForwardError if they are invalid for the client's protocol
   */
  headers(code: number, headers: IncomingHttpHeaders, lastPart: LastPart, reason?: string): void {
    this.#monitor?.responded();
    const { request, response, change, compression, transfer } = this.exchange;
    if (transfer !== undefined) transfer.respondedMs = this.#clock.monotonicMs();
    const isHttp2 = request.httpVersionMajor === 2;
    try {
      const list = responseHeaders(headers, change);
      const compressor = compression?.start(code, list, headers, lastPart !== 'headers');
      if (compressor !== undefined) {
        this.#compressed = new CompressedBody(compressor, response, (bytes) => this.#countSent(bytes));
        this.#compressed.on('error', (error) => this.#abort(error));
      }
      writeHead(response, { code, reason, list, lastPart });
      if (lastPart === 'headers' || isBodiless(code, isHttp2)) {
        this.end({});
        return;
      }
    } catch (error) {
      throw new ForwardError(502, `the response is not valid in HTTP/${request.httpVersion}: ${errorMessage(error)}`);
    }

    this.#download = 'headers';
    // Flush HTTP/1.1 headers, which Node.js otherwise holds until the first write. Waiting one tick lets body
    // bytes that arrived with the headers go out in the same packet. `flushHeaders` would encode bytes above 127 as UTF-8.
    if (!isHttp2) process.nextTick(() => this.#download === 'headers' && response.write('', 'latin1'));
    this.#restartTimer();
  }

  data(chunk: Buffer): void {
    this.#monitor?.responded();
    if (this.#download === 'done') return;
    countBodyGarbage(chunk.length);
    if (this.#compressed === undefined) this.#countSent(chunk.length);
    const sink: Writable = this.#compressed ?? this.exchange.response;
    const hasRoom = sink.write(chunk) || sink.writableLength < responseBufferBytes;
    if (this.#download === 'blocked') return;
    this.#download = hasRoom ? 'reading' : 'blocked';
    if (!hasRoom) {
      this.#upstream?.pause();
      sink.once('drain', this.#onDownloadDrain);
    }
    this.#restartTimer();
  }

  end(trailers: IncomingHttpHeaders): void {
    if (this.#download === 'done') return;
    const compressed = this.#compressed;
    this.#compressed = undefined;
    this.release();
    if (compressed === undefined) this.#endResponse(responseTrailers(trailers));
    else {
      const list = responseTrailers(trailers, (name) => integrityFields.includes(name));
      this.#ending = compressed.finish().then(() => this.#endResponse(list));
      this.#ending.catch(() => {}); // It may fail before the caller waits for it.
    }
    this.#isComplete = true;
  }

  /** Fails this attempt as a broken connection would. */
  interrupt(): void {
    this.#abort(new Error('the pod is unreachable'));
  }

  /** Detaches from the client. The rest of a started request body is discarded, for clients that read only after they have sent it all. */
  release(): void {
    const { request } = this.exchange;
    this.#cancelTimer?.();
    this.#compressed?.destroy();
    this.#upstream?.body?.off('drain', this.#onUploadDrain);
    if (this.#upload !== 'done') request.off('data', this.#onUploadData).off('end', this.#onUploadEnd).resume();
    this.#upload = 'done';
    this.#download = 'done';
  }

  #endResponse(trailers: HeaderList): void {
    const { response } = this.exchange;
    if (trailers.length > 0) response.addTrailers(headerObject(trailers));
    response.end();
  }

  #countSent(bytes: number): void {
    const { transfer } = this.exchange;
    if (transfer !== undefined) transfer.responseBytes += bytes;
  }

  // The response's listeners check the state, which is cheaper than removing them.
  readonly #onClientGone = (): void => {
    if (this.#download !== 'done') this.#abort(new ForwardError(499, 'the client closed the request'));
  };

  readonly #onUploadData = (chunk: Buffer): void => {
    const { request, options } = this.exchange;
    countBodyGarbage(chunk.length);
    this.#uploadedBytes += chunk.length;
    if (options?.bodyBytesMax !== undefined && this.#uploadedBytes > options.bodyBytesMax) {
      this.#abort(bodyTooLarge(options.bodyBytesMax));
    } else if (this.#upstream?.body?.write(chunk) === false && this.#upload !== 'done') {
      this.#upload = 'blocked';
      request.pause();
    }
    this.#restartTimer();
  };

  readonly #onUploadDrain = (): void => {
    this.#upload = 'reading';
    this.exchange.request.resume();
    this.#restartTimer();
  };

  readonly #onUploadEnd = (): void => {
    this.#upload = 'done';
    // A reset HTTP/2 stream also emits 'end'. Abort in that case, so that the backend does not treat a
    // partial body as complete.
    if (isClientGone(this.exchange.request)) this.#onClientGone();
    else this.#upstream?.body?.end();
    this.#restartTimer();
  };

  readonly #onDownloadDrain = (): void => {
    if (this.#download === 'done') return;
    this.#download = 'reading';
    this.#restartTimer();
    this.#upstream?.resume();
  };

  #abort(error: Error): void {
    this.release();
    this.#upstream?.abort(error);
  }

  /** Progress in either direction restarts the timer, so a transfer may take any time. */
  #restartTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const { isTimed, options: { readTimeoutMs, sendTimeoutMs } = {} } = this.exchange;
    if (this.#download === 'done') return;
    if (this.#download === 'blocked') this.#failAfter(idleTimeoutMs, 408, 'waiting for the client to read the response');
    else if (this.#download === 'waiting' && this.#upload === 'reading') {
      // Only a gRPC call may pause for as long as its route allows. Any client can claim to make one, so the pod must have HTTP/2 too.
      const mayPause = this.#upstream?.isHttp2 === true && isGrpc(this.exchange);
      const delayMs = mayPause ? Math.max(readTimeoutMs ?? 0, idleTimeoutMs) : idleTimeoutMs;
      if (!mayPause || isTimed !== true) this.#failAfter(delayMs, 408, 'waiting for the request body');
    } else if (isTimed === true) return;
    else if (this.#download !== 'waiting') {
      if (readTimeoutMs !== undefined) this.#failAfter(readTimeoutMs, 504, 'reading the response from the pod');
    } else if (this.#upload === 'blocked') this.#failAfter(sendTimeoutMs ?? idleTimeoutMs, 504, 'sending the request to the pod');
    else this.#failAfter(readTimeoutMs ?? idleTimeoutMs, 504, 'waiting for the pod to respond');
  }

  #failAfter(delayMs: number, code: number, activity: string): void {
    this.#cancelTimer = this.#clock.after(delayMs, () => this.#abort(new ForwardError(code, `timed out ${activity}`)));
  }
}

function isGrpc({ request }: Exchange): boolean {
  return request.httpVersionMajor === 2 && request.headers['content-type']?.startsWith('application/grpc') === true;
}
