import { fstatSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import type { Logger } from '@flotilla/base';
import { type DestinationStream, destination, type LoggerOptions, pino, stdTimeFunctions } from 'pino';

export interface LogOptions {
  readonly name: string;
  readonly level: string;
  /** `json` for machines, `pretty` for people. */
  readonly format: 'json' | 'pretty';
}

/** How much is kept for a reader of the log that has stalled. Later records are dropped. */
const unreadBytesMax = 1_024 * 1_024;
/** How long an exiting process waits for that reader. */
const exitFlushMsMax = 2_000;

/**
 * Creates a logger that writes one record per line to standard output. The last line before a crash
 * is not lost. The `pretty` formatter is loaded only when selected.
 */
export async function createLogger(options: LogOptions): Promise<Logger> {
  const settings: LoggerOptions = {
    name: options.name,
    level: options.level,
    base: { name: options.name, pid: process.pid },
    timestamp: stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }) },
  };
  const output = openOutput((dropped) => log.warn({ dropped }, 'dropped log records, because the reader of the log had stalled'));
  const pretty = options.format === 'pretty' ? (await import('pino-pretty')).default : undefined;
  const format = pretty?.prettyFactory({ colorize: isatty(1), ignore: 'pid,name,hostname' });
  const log: Logger = pino(settings, format === undefined ? output : { write: (record) => output.write(format(record)) });
  return log;
}

/**
 * A pipe or socket is written in the background, because a blocking write would freeze the whole daemon while its reader, such
 * as journald or Docker, hangs. The rest is flushed on exit, and may then overtake the write that is in progress.
 */
function openOutput(onDropped: (count: number) => void): DestinationStream {
  // `bigint` avoids a Node.js bug: after a plain stat of a pipe or socket, realpath stops resolving symlinks,
  // which breaks later imports.
  const stats = fstatSync(1, { bigint: true });
  if (stats.isFile()) return { write: writeToFile };
  if (!stats.isFIFO() && !stats.isSocket()) return destination({ dest: 1, sync: true });

  let giveUpAtMs = Number.POSITIVE_INFINITY;
  // Opening `process.stdout` makes the descriptor non-blocking, so that no thread waits for the reader either.
  const stream = destination({ dest: process.stdout.fd, sync: false, retryEAGAIN: () => performance.now() < giveUpAtMs });
  // This precedes pino's own flush, which would wait forever.
  process.prependListener('exit', () => {
    giveUpAtMs = performance.now() + exitFlushMsMax;
    try {
      stream.flushSync();
    } catch {
      stream.destroy();
    }
  });

  let unreadBytes = 0;
  let dropped = 0;
  stream.on('write', (bytes: number) => {
    unreadBytes -= bytes;
  });
  stream.on('drain', () => {
    const count = dropped;
    dropped = 0;
    if (count > 0) onDropped(count);
  });
  return {
    write(record) {
      if (unreadBytes > unreadBytesMax) {
        dropped++;
        return;
      }
      unreadBytes += Buffer.byteLength(record);
      stream.write(record);
    },
  };
}

/** Whether the last record was cut short, so that the next one must start a new line. */
let isLineOpen = false;

/**
 * Writes a log line to standard output, and ignores errors. pino's own destination throws on a full disk,
 * which would crash the kubelet just when it has to evict pods.
 */
function writeToFile(line: string): void {
  try {
    const bytes = Buffer.from(isLineOpen ? `\n${line}` : line);
    isLineOpen = writeSync(1, bytes) < bytes.length;
  } catch {
    // Drop the log record, because there is nowhere to report the write error.
  }
}
