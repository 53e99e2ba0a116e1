// Log text is held in Latin-1 strings, with one character per byte. They keep any bytes intact, and cost far less per line than Buffers.

/** One record in the CRI log format. */
interface LogRecord {
  /** The RFC 3339 timestamp with nanoseconds, exactly as it appears in the log file. */
  readonly time: string;
  /** The record is part of a longer line, so no newline follows it. */
  readonly partial: boolean;
  /** In Latin-1. */
  readonly text: string;
}

const recordHead = /^([^ ]*) std(?:out|err) ([^ :]*)[^ ]* /;

/**
 * @param line in Latin-1, without its trailing newline
 * @returns undefined if the line is not a valid record
 */
export function parseLogLine(line: string): LogRecord | undefined {
  const head = recordHead.exec(line);
  if (head === null) return undefined;
  return { time: head[1] ?? '', partial: head[2] === 'P', text: line.slice(head[0].length) };
}

export interface RenderOptions {
  readonly timestamps: boolean;
  /** Records older than this Unix time in milliseconds are omitted. */
  readonly sinceMs: number | undefined;
}

/**
 * Renders records as `kubectl logs` prints them. Of a line split into partial records, only the
 * first gets a timestamp.
 */
export class LogRenderer {
  readonly #options: RenderOptions;
  #continued = false;

  constructor(options: RenderOptions) {
    this.#options = options;
  }

  /** Omits invalid records, and those older than `sinceMs`. */
  render(lines: readonly string[]): Buffer {
    const { sinceMs, timestamps } = this.#options;
    let output = '';
    for (const line of lines) {
      const record = parseLogLine(line);
      if (record === undefined) continue;
      if (sinceMs !== undefined && Date.parse(record.time) < sinceMs) continue;

      if (timestamps && !this.#continued) output += `${record.time} `;
      output += record.partial ? record.text : `${record.text}\n`;
      this.#continued = record.partial;
    }
    return Buffer.from(output, 'latin1');
  }
}
