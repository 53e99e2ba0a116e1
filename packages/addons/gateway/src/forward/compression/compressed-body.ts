import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { responseBufferBytes } from '../../limits.ts';
import type { Compressor } from './compressors.ts';

type Done = (error?: Error | null) => void;

/**
 * Compresses a body into a response, which it does not end. Chunks that arrive while the compressor works go in together.
 * A slow client stops the input but never the output, so the compressor is freed as soon as the pod has sent everything.
 */
export class CompressedBody extends Writable {
  readonly #compressor: Compressor;
  readonly #response: Writable;
  #onRoom: Done | undefined;
  #inputBytes = 0;

  /** @param onOutput gets the size of each compressed chunk */
  constructor(compressor: Compressor, response: Writable, onOutput: (bytes: number) => void) {
    super({ highWaterMark: responseBufferBytes });
    this.#compressor = compressor;
    this.#response = response;
    response.on('drain', this.#proceed);
    compressor.stream.on('error', (error) => this.destroy(error));
    compressor.stream.on('data', (chunk: Buffer) => {
      onOutput(chunk.length);
      response.write(chunk);
    });
  }

  /** Resolves when the response has been given the last compressed byte. */
  finish(): Promise<void> {
    this.end();
    this.#proceed();
    return finished(this);
  }

  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: Done): void {
    const input = Buffer.concat(chunks.map(({ chunk }) => chunk));
    this.#inputBytes += input.length;
    this.#compressor.write(input, (error) => {
      if (error || this.writableEnded || this.#response.writableLength < responseBufferBytes) done(error);
      else this.#onRoom = done;
    });
  }

  override _final(done: Done): void {
    // An HTTP/2 pod can break off without an error. The client would not notice, because it gets no Content-Length.
    const { stream, declaredBytes = this.#inputBytes } = this.#compressor;
    if (this.#inputBytes === declaredBytes) stream.once('end', done).end();
    else done(new Error(`the pod sent ${this.#inputBytes} of ${declaredBytes} bytes`));
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#response.off('drain', this.#proceed);
    this.#compressor.stream.destroy();
    done(error);
  }

  readonly #proceed = (): void => {
    const onRoom = this.#onRoom;
    this.#onRoom = undefined;
    onRoom?.();
  };
}
