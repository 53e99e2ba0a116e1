import { join } from 'node:path';
import type { StateDir } from './state-dir.js';

/** The files through which `flotilla backup` leaves work for the supervisor. */
export function backupFiles({ root }: Pick<StateDir, 'root'>) {
  const restore = join(root, 'restore');
  return {
    /** The directory into which a verified backup is unpacked. It exists until the restore is complete. */
    restore,
    /** The backup's store entries. The file exists until they have been imported. */
    storeToImport: join(restore, 'store.jsonl'),
    /** What the cluster had before `flotilla restore`. The file exists until the restored store has been compared with it. */
    beforeRestore: join(root, 'before-restore.json'),
    /** The result of that comparison, as text. */
    restoreReport: join(root, 'restore-report.txt'),
    schedule: join(root, 'backup-schedule.json'),
    /** The time of the next scheduled backup, in RFC 3339. */
    nextBackup: join(root, 'backup-next'),
  };
}
