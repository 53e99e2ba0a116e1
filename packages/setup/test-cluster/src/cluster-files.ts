import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { ConfigError, errorMessage } from '@flotilla/base';

/** The temporary directories of running clusters, which are deleted if the process exits without stopping them. */
const open = new Set<ClusterFiles>();

function removeAll(): void {
  for (const files of open) files.remove();
}

/** A cluster's private temporary directory. */
export class ClusterFiles {
  readonly #root: string;

  constructor() {
    try {
      this.#root = mkdtempSync(resolve(tmpdir(), 'flotilla-test-'));
    } catch (error) {
      throw new ConfigError(`failed to create a temporary directory: ${errorMessage(error)}; set TMPDIR to a writable one`);
    }
    if (open.size === 0) process.on('exit', removeAll);
    open.add(this);
  }

  path(name: string): string {
    return join(this.#root, name);
  }

  /** @returns the file's path */
  write(name: string, text: string): string {
    const path = this.path(name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  }

  remove(): void {
    open.delete(this);
    if (open.size === 0) process.off('exit', removeAll);
    rmSync(this.#root, { recursive: true, force: true, maxRetries: 3 });
  }
}
