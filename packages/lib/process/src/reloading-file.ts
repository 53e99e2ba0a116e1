import type { Logger } from '@flotilla/base';
import { type Reloading, reloading } from './reloading.js';
import { filePollIntervalMs, readConfigBytes } from './watch-files.js';

/** A file that is read again when it changes. */
export type ReloadingFile = Reloading<Buffer>;

/**
 * Reloads one file; see `reloading`.
 * @throws ConfigError if the first read fails
 */
export function reloadingFile(path: string, log: Logger): ReloadingFile {
  const read = () => readConfigBytes(path);
  const same = (a: Buffer, b: Buffer) => a.equals(b);
  return reloading({ paths: [path], read, same, what: 'file', where: { path } }, log, filePollIntervalMs);
}
