import { closeSync, fchmodSync, fsyncSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

export interface AtomicWriteOptions {
  /** Applied whatever the umask. Default: 0o600. */
  readonly mode?: number;
  /** Creates missing parent directories with this mode. */
  readonly directoryMode?: number;
  /** False skips fsync, for a file that means nothing after a reboot. A power cut may leave it empty, so its readers must tolerate that. */
  readonly durable?: boolean;
}

/** Replaces a file so that readers, and the disk after a power cut, have either the old content or the new. On failure the old stays. */
export function writeFileAtomic(path: string, data: string | Uint8Array, options: AtomicWriteOptions = {}): void {
  const { mode = 0o600, directoryMode, durable = true } = options;
  const directory = dirname(resolve(path));
  const firstCreated = directoryMode === undefined ? undefined : mkdirSync(directory, { recursive: true, mode: directoryMode });
  // Writers in different PID namespaces can have the same PID.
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
