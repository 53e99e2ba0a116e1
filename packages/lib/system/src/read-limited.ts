import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs';
import { ConfigError, errorMessage } from '@flotilla/base';

export interface FileLimit {
  readonly mebibytes: number;
  /** The kind of file and what to do, for the error. */
  readonly what: string;
  readonly fix: string;
}

const split = 'split it into several files, or remove it if it is not a manifest';

/** The size limits of the files that users supply. Parsing a file takes some twenty times its size in memory. */
export const fileLimits = {
  /** The largest bundles of CRDs have under 10 MiB. */
  manifest: { mebibytes: 64, what: 'a manifest', fix: split },
  /** Lower, because the supervisor parses these beside its other work. */
  keptManifest: { mebibytes: 16, what: 'a file in the manifests directory', fix: split },
  /** The API server accepts no larger mirror pod. */
  staticPod: { mebibytes: 3, what: 'a static pod', fix: 'move it out of the directory of static pods' },
  /** A Secret holds 1 MiB. The file may be UTF-16, and have comments. */
  env: { mebibytes: 4, what: 'a .env file', fix: 'check that it is the right file' },
  /** Also kubeconfigs, settings, certificates, keys and passwords. A kubeconfig takes about 6 KiB per cluster. */
  configuration: { mebibytes: 16, what: 'a configuration file', fix: 'check that it is the right file' },
} as const satisfies Record<string, FileLimit>;

export class FileTooLargeError extends ConfigError {
  override readonly name = 'FileTooLargeError';

  constructor(source: string, { mebibytes, what, fix }: FileLimit) {
    super(`${source} is larger than ${mebibytes} MiB, the limit for ${what}; ${fix}`);
  }
}

const chunkBytes = 64 * 1_024;

/**
 * Reads a file that a user supplies. A regular file is rejected by its size, and a pipe or device once it passes the limit.
 * @param path 0 for standard input
 * @throws FileTooLargeError, or an error of the operating system
 */
export function readLimited(path: string | 0, limit: FileLimit = fileLimits.configuration): Buffer {
  const source = path === 0 ? 'standard input' : path;
  const fd = path === 0 ? 0 : openSync(path, 'r');
  try {
    checkSize(fstatSync(fd).size, source, limit);

    const buffer = Buffer.allocUnsafe(chunkBytes);
    const chunks: Buffer[] = [];
    let total = 0;
    for (let length = readSync(fd, buffer); length > 0; length = readSync(fd, buffer)) {
      total += length;
      checkSize(total, source, limit);
      chunks.push(Buffer.from(buffer.subarray(0, length)));
    }
    return Buffer.concat(chunks);
  } finally {
    if (path !== 0) closeSync(fd);
  }
}

/**
 * `readLimited` for a file that a flag names.
 * @param label precedes the error, such as `--config`
 * @throws ConfigError, worded like Go's `open <path>: …` errors
 */
export function readConfigBytes(path: string, label?: string): Buffer {
  try {
    return readLimited(path);
  } catch (error) {
    if (error instanceof FileTooLargeError) throw error;
    const reason = errorMessage(error).replace(/^\w+: (.*), open .*$/, '$1');
    throw new ConfigError(`${label === undefined ? '' : `${label}: `}open ${path}: ${reason}`);
  }
}

/**
 * `readLimited` for a caller that must not block.
 * @param source the file's path, or the name of `stream` in the error
 * @throws FileTooLargeError, or the stream's error
 */
export async function readLimitedAsync(source: string, stream?: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let total = 0;
  for await (const chunk of stream ?? createReadStream(source)) {
    total += chunk.length;
    checkSize(total, source, fileLimits.configuration);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function checkSize(bytes: number, source: string, limit: FileLimit): void {
  if (bytes > limit.mebibytes * 2 ** 20) throw new FileTooLargeError(source, limit);
}
