import { existsSync } from 'node:fs';
import { rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Cancel, Clock, Logger } from '@flotilla/base';
import type { Alarms } from './alarms.js';
import { alarmRetryMs, databaseBytesPeriodMs, freeAgainFactor, spaceLookBytesMin, spaceLookPart } from './limits.js';

export interface SpaceWatchOptions {
  readonly dataDir: string;
  /** The alarm goes up when the disk has less than this left. */
  readonly freeBytesMin: number;
  readonly alarms: Pick<Alarms, 'raise' | 'lower' | 'isUp'>;
  /**
   * Has the other members continue without this one; free disk space, whose disk takes nothing any more.
   * @returns whether they can
   */
  readonly stepAside: () => Promise<boolean>;
  /** Looks up the size of the database on disk. */
  readonly measureDatabase: () => Promise<void>;
  /** All that was ever written to the log, in bytes. */
  readonly logBytesWritten: () => number;
  readonly clock: Clock;
  readonly log: Logger;
  /** Bytes that the file system under a folder has left for us. Default: asks the kernel. */
  readonly freeBytes?: (dir: string) => Promise<number>;
}

/**
 * Looks at the size of the database and at what the disk has left, now and then, and when enough was written to change the answer.
 * Where the other members cannot do without this one, raises NOSPACE while there is still room to say so, and takes it down when there is
 * room again. An alarm of the quota, which the operator has to take down, is none of its business: a file remembers, over restarts too, whose the
 * alarm is.
 */
export class SpaceWatch {
  readonly #options: SpaceWatchOptions;
  #cancel: Cancel = () => {};
  #stopped = false;
  #looking = false;
  /** The next look is due when the log has had this much. */
  #lookAtBytes = Number.POSITIVE_INFINITY;
  /** There while the alarm is the disk's. */
  readonly #mark: string;
  #raised: boolean;
  #low: boolean;
  /** The others go on without this member. */
  #aside = false;
  /** There is room again, and the alarm is still up: a member that has just started knows no leader yet. */
  #ending = false;

  constructor(options: SpaceWatchOptions) {
    this.#options = options;
    this.#mark = join(options.dataDir, 'disk-alarm');
    this.#raised = existsSync(this.#mark);
    this.#low = this.#raised;
    this.#look();
  }

  get hasRoom(): boolean {
    return !this.#low;
  }

  /** Something was written to the log. */
  written(): void {
    if (!this.#looking && this.#options.logBytesWritten() >= this.#lookAtBytes) this.#look();
  }

  /** The disk has refused a write. Never rejects. */
  async full(): Promise<void> {
    this.#low = true;
    if (!this.#options.alarms.isUp('no-space') && !(await this.#stepAside())) await this.#raise();
  }

  async #stepAside(): Promise<boolean> {
    const { stepAside, log, dataDir } = this.#options;
    const before = this.#aside;
    this.#aside = await stepAside();
    if (this.#aside && !before)
      log.error({ dataDir }, 'the disk is nearly full: the other members continue without this one; free disk space');
    return this.#aside;
  }

  async #raise(): Promise<void> {
    const { alarms, log } = this.#options;
    this.#raised = true;
    // Without the file the alarm ends by itself only as long as this process lives.
    await writeFile(this.#mark, '').catch((error: unknown) =>
      log.warn(
        { err: error },
        'failed to record the cause of NOSPACE; after a restart, disarm the alarm with "etcdctl alarm disarm"',
      ),
    );
    await alarms.raise('no-space');
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  #look(): void {
    const { clock, log } = this.#options;
    if (this.#stopped) return;
    this.#cancel();
    this.#looking = true;
    this.#measure()
      .catch((error: unknown) => log.warn({ err: error }, 'failed to measure the database size'))
      .finally(() => {
        this.#looking = false;
        const nextMs = this.#ending ? alarmRetryMs : databaseBytesPeriodMs;
        if (!this.#stopped) this.#cancel = clock.after(nextMs, () => this.#look());
      });
  }

  async #measure(): Promise<void> {
    const { dataDir, freeBytesMin, alarms, measureDatabase, logBytesWritten, log, freeBytes = askKernel } = this.#options;
    const written = logBytesWritten();
    const free = await freeBytes(dataDir);
    this.#lookAtBytes = written + Math.max((free - freeBytesMin) * spaceLookPart, spaceLookBytesMin);
    this.#low = free < freeBytesMin * (this.#low ? freeAgainFactor : 1);
    const isNeeded = this.#low && !(await this.#stepAside());
    if (!this.#low) this.#aside = false;
    if (isNeeded && free < freeBytesMin && !alarms.isUp('no-space')) {
      log.error({ dataDir, free, reserve: freeBytesMin }, 'the disk is nearly full: raising alarm NOSPACE');
      await this.#raise();
    }
    this.#ending = this.#raised && !isNeeded;
    if (this.#ending && (await alarms.lower('no-space'))) {
      await rm(this.#mark, { force: true });
      [this.#raised, this.#ending] = [false, false];
    }
    await measureDatabase();
  }
}

async function askKernel(dir: string): Promise<number> {
  const { bavail, bsize } = await statfs(dir);
  return bavail * bsize;
}
