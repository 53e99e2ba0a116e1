import type { Transform } from 'node:stream';
import { constants, createGzip, createZstdCompress } from 'node:zlib';
import type { Clock, Logger } from '@flotilla/base';
import { compression as limits } from '../../limits.ts';
import type { Encoding } from './negotiation.ts';

/** A zlib stream that flushes each write, and so holds nothing back. */
export interface Compressor {
  readonly stream: Transform;
  /** The length of the body, if the pod has declared it. */
  readonly declaredBytes: number | undefined;
  /** Compresses on the thread pool. */
  write(bytes: Buffer, done: (error?: Error | null) => void): void;
}

/**
 * Hands out compressors while memory and CPU allow. The CPU's measure is the share of time in which any compressor has work
 * outstanding. It grows with the load, with a busy event loop, and when other processes take the cores.
 */
export class Compressors {
  readonly #clock: Clock;
  readonly #log: Logger;
  /** The namespace of each open compressor's site. */
  readonly #open: string[] = [];
  #working = 0;
  /** How much longer compressors may work before new responses go without. */
  #creditMs: number = limits.burstMs;
  #settledMs: number;
  #logAtMs = -Infinity;

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
    this.#settledMs = clock.monotonicMs();
  }

  /**
   * @param bytes the length of the body, if it is known
   * @returns undefined if the response should go out uncompressed
   */
  open(encoding: Encoding, bytes: number | undefined, namespace: string): Compressor | undefined {
    this.#settle();
    if (this.#open.length >= limits.openMax) return this.#decline(`${limits.openMax} responses are being compressed already`);
    if (this.#open.filter((one) => one === namespace).length >= limits.namespaceOpenMax)
      return this.#decline(`${limits.namespaceOpenMax} responses of namespace ${namespace} are being compressed already`);
    if (this.#creditMs <= 0) return this.#decline('the CPU is short');

    const stream = createStream(encoding, bytes);
    let isWorking = false;
    const setWorking = (is: boolean) => {
      this.#settle();
      this.#working += Number(is) - Number(isWorking);
      isWorking = is;
    };
    this.#open.push(namespace);
    // A stream that fails does not call back.
    stream.once('close', () => {
      this.#open.splice(this.#open.indexOf(namespace), 1);
      setWorking(false);
    });
    return {
      stream,
      declaredBytes: bytes,
      write(chunk, done) {
        setWorking(true);
        stream.write(chunk, (error) => {
          setWorking(false);
          done(error);
        });
      },
    };
  }

  #settle(): void {
    const nowMs = this.#clock.monotonicMs();
    const gainMs = (nowMs - this.#settledMs) * (limits.timeShare - (this.#working > 0 ? 1 : 0));
    this.#creditMs = Math.max(-limits.burstMs, Math.min(this.#creditMs + gainMs, limits.burstMs));
    this.#settledMs = nowMs;
  }

  #decline(reason: string): undefined {
    if (this.#settledMs < this.#logAtMs) return;
    this.#logAtMs = this.#settledMs + limits.logPauseMs;
    this.#log.info({ reason }, 'sending some responses uncompressed');
  }
}

function createStream(encoding: Encoding, bytes: number | undefined): Transform {
  if (encoding === 'gzip') return createGzip({ level: limits.gzipLevel, flush: constants.Z_SYNC_FLUSH });
  return createZstdCompress({
    flush: constants.ZSTD_e_flush,
    params: { [constants.ZSTD_c_windowLog]: limits.zstdWindowLog },
    // With the length, zstd allocates less for a short body.
    ...(bytes !== undefined && { pledgedSrcSize: bytes }),
  });
}
