import { closeSync, fstatSync, writeSync } from 'node:fs';
import { ignoreReplacedLog, openLogForAppend } from '../pinned/log-directory.js';
import { moveLog } from './move-log.js';

/** Longer lines are cut into partial records (tag `P`), as CRI runtimes do; the last piece is tagged `F`. */
export const lineBytesMax = 16_384;

const newline = 0x0a;

/**
 * Writes a container's output in the CRI log format, one record per line: `<RFC 3339 time>
 * <stdout|stderr> <F|P> <text>`. A file larger than `bytesMax` is rotated to `<file>.<UTC time>`.
 * At most `filesMax` files are kept, including the current one.
 */
export class LogWriter {
  readonly #path: string;
  readonly #bytesMax: number;
  readonly #filesMax: number;
  #fd: number;
  #size: number;
  #rotations = 0;

  constructor(path: string, limits: { bytesMax: number; filesMax: number }) {
    this.#path = path;
    this.#bytesMax = limits.bytesMax;
    this.#filesMax = limits.filesMax;
    this.#fd = openLogForAppend(path);
    this.#size = fstatSync(this.#fd).size;
  }

  /** A stream's own line buffer: call `push` with what arrives and `end` when it closes. */
  stream(name: 'stdout' | 'stderr'): { push(chunk: Buffer): void; end(): void } {
    let rest: Buffer = Buffer.alloc(0);
    return {
      push: (chunk) => {
        rest = this.#writeLines(name, rest.length === 0 ? chunk : Buffer.concat([rest, chunk]));
      },
      end: () => {
        // Tagged partial: readers must not add a newline that the container did not write.
        if (rest.length > 0) this.#append([record(name, 'P', rest)]);
        rest = Buffer.alloc(0);
      },
    };
  }

  close(): void {
    closeSync(this.#fd);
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
    return Buffer.from(data.subarray(from)); // a copy, so that the large chunk can be freed
  }

  #append(records: readonly Buffer[]): void {
    if (records.length === 0) return;
    const bytes = Buffer.concat(records);
    for (let written = 0; written < bytes.length; ) written += writeSync(this.#fd, bytes, written);
    this.#size += bytes.length;
    if (this.#size > this.#bytesMax) this.#rotate();
  }

  #rotate(): void {
    try {
      moveLog(this.#path, this.#filesMax, this.#rotations++);
    } catch (error) {
      ignoreReplacedLog(error);
    }
    const next = openLogForAppend(this.#path);
    closeSync(this.#fd);
    this.#fd = next;
    this.#size = 0;
  }
}

function record(stream: string, tag: 'F' | 'P', text: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${timestamp()} ${stream} ${tag} `), text, Buffer.from('\n')]);
}

/** Now, as `2026-11-21T03:40:00.123456000Z`. */
function timestamp(): string {
  const nowMs = performance.timeOrigin + performance.now();
  const wholeMs = Math.floor(nowMs);
  const micros = Math.floor((nowMs - wholeMs) * 1000);
  return `${new Date(wholeMs).toISOString().slice(0, -1)}${String(micros).padStart(3, '0')}000Z`;
}
