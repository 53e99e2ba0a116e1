import { fstatSync, writeSync } from 'node:fs';
import type { Logger } from '@flotilla/base';
import { type LoggerOptions, pino, stdTimeFunctions } from 'pino';

export interface LogOptions {
  readonly name: string;
  readonly level: string;
  /** `json` for machines, `pretty` for people. */
  readonly format: 'json' | 'pretty';
}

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
  // `bigint` avoids a Node.js bug: after a plain stat of a pipe or socket, realpath stops resolving symlinks,
  // which breaks later imports.
  const toFile = fstatSync(1, { bigint: true }).isFile();
  if (options.format === 'json') return toFile ? pino(settings, { write: writeToFile }) : pino(settings);
  const { default: pretty } = await import('pino-pretty');
  const ignore = 'pid,name,hostname';
  if (!toFile) return pino(settings, pretty({ colorize: process.stdout.isTTY, sync: true, ignore }));
  const format = pretty.prettyFactory({ colorize: false, ignore });
  return pino(settings, { write: (record) => writeToFile(format(record)) });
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
