import { BoundedQueue, backoffMs, type Cancel, type Clock, errorMessage, type Logger, type Random } from '@flotilla/base';
import { GrpcClient, GrpcError, type StatusCode, type Target } from '@flotilla/grpc';
import { batchDelayMs, batchSpansMax, exportTimeoutMs, lastExportTimeoutMs, queuedSpansMax, retryBackoff } from './limits.js';
import { encodeSpans, exportTraces } from './otlp.js';
import type { Attributes, EndedSpan } from './span.js';

export interface ExporterOptions {
  readonly target: Target;
  /** As it was given, for the log. */
  readonly endpoint: string;
  /** Of every request. */
  readonly headers: Readonly<Record<string, string>>;
  readonly resource: Attributes;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** With which the collector may take the same spans later: the OTLP specification, "Failures". */
const retryable: readonly StatusCode[] = ['Canceled', 'DeadlineExceeded', 'Aborted', 'OutOfRange', 'Unavailable', 'DataLoss'];

/** Sends spans to a collector, in batches. While it is away, the oldest spans are kept for it, and further ones are lost. */
export class Exporter {
  readonly #options: ExporterOptions;
  readonly #client: GrpcClient;
  readonly #queue = new BoundedQueue<EndedSpan>(queuedSpansMax);
  /** Taken out of the queue, and not accepted yet. */
  #batch: EndedSpan[] = [];
  #sending: Promise<void> | undefined;
  #cancelTimer: Cancel | undefined;
  #failures = 0;
  #lost = 0;
  #closed = false;

  constructor(options: ExporterOptions) {
    this.#options = options;
    this.#client = new GrpcClient(options.target, () => options.headers);
  }

  add(span: EndedSpan): void {
    if (this.#closed) return;
    if (!this.#queue.push(span)) this.#lost++;
    else if (this.#failures > 0 || this.#sending !== undefined) return;
    else if (this.#queue.size >= batchSpansMax) this.#flush();
    else this.#cancelTimer ??= this.#options.clock.after(batchDelayMs, () => this.#flush());
  }

  /** What is left is sent, if the collector is there. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelTimer?.();
    const cancel = this.#options.clock.after(lastExportTimeoutMs, () => this.#client.close());
    if (this.#failures === 0) await this.#sending;
    if (this.#failures === 0) await this.#sendAll(1); // unless that has just failed
    cancel();
    this.#client.close();
  }

  #flush(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#sending ??= this.#sendAll(batchSpansMax).finally(() => {
      this.#sending = undefined;
      if (this.#closed) return;
      const waitMs = this.#failures > 0 ? backoffMs(this.#failures, retryBackoff, this.#options.random) : batchDelayMs;
      if (this.#failures > 0 || this.#queue.size > 0) this.#cancelTimer = this.#options.clock.after(waitMs, () => this.#flush());
    });
  }

  /** @param spansMin when fewer are left, they wait for others */
  async #sendAll(spansMin: number): Promise<void> {
    do {
      while (this.#batch.length < batchSpansMax && this.#queue.size > 0)
        this.#batch.push(...[this.#queue.shift()].flatMap((span) => span ?? []));
      if (this.#batch.length === 0 || !(await this.#send())) return;
    } while (this.#queue.size >= spansMin);
  }

  /** Never rejects. @returns whether the collector takes more */
  async #send(): Promise<boolean> {
    const { resource, endpoint, log } = this.#options;
    try {
      const answer = await this.#client.call(exportTraces, encodeSpans(resource, this.#batch), { timeoutMs: exportTimeoutMs });
      const { rejectedSpans = 0, errorMessage: reason = '' } = answer.partialSuccess ?? {};
      if (rejectedSpans > 0) log.warn({ endpoint, spans: rejectedSpans, reason }, 'the trace collector rejected spans');
      if (this.#failures > 0) log.info({ endpoint, lostSpans: this.#lost }, 'span export recovered');
      this.#failures = 0;
      this.#lost = 0;
      this.#batch = [];
      return true;
    } catch (error) {
      if (!this.#closed && this.#failures === 0)
        log.warn({ endpoint, reason: errorMessage(error) }, 'failed to export spans; retrying with backoff');
      this.#failures++;
      if (error instanceof GrpcError && retryable.includes(error.code)) return false;
      this.#lost += this.#batch.length;
      this.#batch = [];
      return false;
    }
  }
}
