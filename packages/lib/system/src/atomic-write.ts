import { closeSync, fchmodSync, fsyncSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

export interface AtomicWriteOptions {
  /** The file mode, applied regardless of the umask. Default: 0o600. */
  readonly mode?: number;
  /** Creates missing parent directories with this mode. */
  readonly directoryMode?: number;
  /**
   * False skips fsync, for a file that is not needed after a reboot. A power loss may leave the
   * file empty, which its readers must tolerate.
   */
  readonly durable?: boolean;
}

/**
 * Replaces a file atomically: readers see either the old or the new content, even after a power
 * loss. A failed write keeps the old content.
 */
export function writeFileAtomic(path: string, data: string | Uint8Array, options: AtomicWriteOptions = {}): void {
  const { mode = 0o600, directoryMode, durable = true } = options;
  const directory = dirname(resolve(path));
  const firstCreated = directoryMode === undefined ? undefined : mkdirSync(directory, { recursive: true, mode: directoryMode });
  // The temporary name includes a timestamp, because writers in different PID namespaces can have the same PID.
  const temporary = `${path}.${process.pid}-${process.hrtime.bigint().toString(36)}.new`;
  try {
    withFile(openSync(temporary, 'wx', mode), (fd) => {
      fchmodSync(fd, mode);
      writeFileSync(fd, data);
      if (durable) fsyncSync(fd);
    });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  if (!durable || process.platform === 'win32') return; // Windows cannot sync a directory
  const top = firstCreated === undefined ? directory : dirname(firstCreated);
  for (let changed = directory; ; changed = dirname(changed)) {
    withFile(openSync(changed, 'r'), fsyncSync);
    if (changed === top) return;
  }
}

function withFile(fd: number, use: (fd: number) => void): void {
  try {
    use(fd);
  } finally {
    closeSync(fd);
  }
}
