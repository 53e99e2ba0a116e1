import { LogFile, type LogFileLimits } from './log-file.js';

/** Longer lines are cut into partial records (tag `P`), as CRI runtimes do; the last piece is tagged `F`. */
export const lineBytesMax = 16_384;

const newline = 0x0a;

/**
 * Writes a container's output in the CRI log format, one record per line: `<RFC 3339 time>
 * <stdout|stderr> <F|P> <text>`.
 */
export class LogWriter {
  readonly #file: LogFile;

  constructor(path: string, limits: LogFileLimits) {
    this.#file = new LogFile(path, limits);
  }

  /** A stream's own line buffer: call `push` with what arrives and `end` when it closes. */
  stream(name: 'stdout' | 'stderr'): { push(chunk: Buffer): void; end(): void } {
    let rest: Buffer = Buffer.alloc(0);
    return {
      push: (chunk) => {
        rest = this.#writeLines(name, rest.length === 0 ? chunk : Buffer.concat([rest, chunk]));
      },
      end: () => {
        // Tag the unterminated last line as partial (`P`), so that readers do not add a newline that the
        // container did not write.
        if (rest.length > 0) this.#append([record(name, 'P', rest)]);
        rest = Buffer.alloc(0);
      },
    };
  }

  close(): void {
    this.#file.close();
  }

  /** @returns the tail that has no newline yet */
  #writeLines(name: string, data: Buffer): Buffer {
    const records: Buffer[] = [];
    let from = 0;
    for (;;) {
      const end = data.indexOf(newline, from);
      const lineEnd = end === -1 ? data.length : end;
      while (lineEnd - from > lineBytesMax) {
        records.push(record(name, 'P', data.subarray(from, from + lineBytesMax)));
        from += lineBytesMax;
      }
      if (end === -1) break;
      records.push(record(name, 'F', data.subarray(from, end)));
      from = end + 1;
    }
    this.#append(records);
    return Buffer.from(data.subarray(from)); // Return a copy, so that the large input chunk can be garbage collected.
  }

  #append(records: readonly Buffer[]): void {
    if (records.length > 0) this.#file.append(Buffer.concat(records));
  }
}

function record(stream: string, tag: 'F' | 'P', text: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${timestamp()} ${stream} ${tag} `), text, Buffer.from('\n')]);
}

/** The wall-clock time at which `performance.now()` was 0. Log timestamps add the two to get microsecond precision. */
let originMs = performance.timeOrigin;
/**
 * If log timestamps drift further than this from `Date.now()`, they are resynchronized: the machine slept, or
 * its clock was set.
 */
const driftMsMax = 50;

/** Now, as `2026-11-21T03:40:00.123456000Z`. */
function timestamp(): string {
  const elapsedMs = performance.now();
  const systemMs = Date.now();
  if (Math.abs(originMs + elapsedMs - systemMs) > driftMsMax) originMs = systemMs - elapsedMs;
  const nowMs = originMs + elapsedMs;
  const wholeMs = Math.floor(nowMs);
  const micros = Math.floor((nowMs - wholeMs) * 1000);
  return `${new Date(wholeMs).toISOString().slice(0, -1)}${String(micros).padStart(3, '0')}000Z`;
}
