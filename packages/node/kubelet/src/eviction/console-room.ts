import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreCodes, type Logger } from '@flotilla/base';
import { consoleRoom as limits } from '../limits.ts';

/** Holds a little space and some inodes, with which a console can start even on a disk that has none left. */
export class ConsoleRoom {
  readonly #dir: string;
  readonly #log: Logger;
  #isHeld = false;

  constructor(rootDir: string, log: Logger) {
    this.#dir = join(rootDir, 'console-room');
    this.#log = log;
  }

  /** Does nothing if the room is held already, or the disk cannot spare it. Never rejects. */
  async hold(availableBytes: number): Promise<void> {
    if (this.#isHeld || availableBytes < limits.availableBytesMin) return;
    this.#isHeld = true;
    const content = randomBytes(limits.fileBytes); // A file system may compress zeros.
    try {
      await mkdir(this.#dir, { recursive: true });
      for (let index = 0; index < limits.files; index++)
        await writeFile(join(this.#dir, String(index)), content, { flag: 'wx' }).catch(ignoreCodes('EEXIST'));
    } catch (err) {
      this.#log.warn({ err }, 'failed to hold disk space for a console');
    }
  }

  release(): void {
    this.#isHeld = false;
    try {
      rmSync(this.#dir, { recursive: true, force: true });
    } catch (err) {
      this.#log.warn({ err }, 'failed to release the disk space for a console');
    }
  }
}
