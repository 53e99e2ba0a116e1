import { createHash } from 'node:crypto';
import { errorMessage, type Logger } from '@flotilla/base';
import type { EventQueue } from '@flotilla/sim';

/** Errors that only a bug can cause. */
const bugs = new Set(['TypeError', 'RangeError', 'ReferenceError', 'AssertionError']);

/** The history of one simulation, and the first invariant that it violated. */
export class Trace {
  readonly #queue: EventQueue;
  readonly #entries: { readonly atMs: number; readonly source: string; readonly text: string }[] = [];
  readonly #values = createHash('sha256');
  violation: string | undefined;

  constructor(queue: EventQueue) {
    this.#queue = queue;
  }

  add(source: string, text: string): void {
    if (this.violation === undefined) this.#entries.push({ atMs: this.#queue.nowMs, source, text });
  }

  /** Includes a stored value in the digest. */
  addValue(bytes: Uint8Array): void {
    this.#values.update(bytes);
  }

  violated(invariant: string, detail: string): void {
    this.add('check', `${invariant}: ${detail}`);
    this.violation ??= `${invariant}: ${detail}`;
  }

  lines(): string[] {
    return this.#entries.map(({ atMs, source, text }) => `${(atMs / 1_000).toFixed(3).padStart(8)} ${source} ${text}`);
  }

  /** A hash of all trace lines and stored values, for checking that a seed is deterministic. */
  digest(): string {
    return this.#values.copy().update(this.lines().join('\n')).digest('hex');
  }

  /** Returns a logger that adds a component's warnings and errors to the trace. */
  logger(source: string): Logger {
    const record = (fields: object, message = '') => {
      const { err, error = err } = fields as { err?: unknown; error?: unknown }; // errors are logged as `err` or `error`
      this.add(source, `log: ${message}${error === undefined ? '' : `: ${errorMessage(error)}`}`);
      if (error instanceof Error && bugs.has(error.name)) this.violated('no component has a bug', `${source}: ${error.stack}`);
    };
    const logger: Logger = { trace() {}, debug() {}, info() {}, warn: record, error: record, child: () => logger };
    return logger;
  }
}
