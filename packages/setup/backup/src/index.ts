export { withControlPlane } from './access/control-plane.js';
export { ownBranch } from './access/own-branch.js';
export { workstationOf } from './access/workstation.js';
export { type BackupOutline, type Branch, branchOf, type Contents, errorsOf, isPartial } from './archive/format.js';
export { readArchive, readOutline } from './archive/read-archive.js';
export { createBackup } from './create/create-backup.js';
export { recordManualBackup } from './create/record-backup.js';
export { chooseBranch, forgetBranch } from './delete-branch.js';
export { decrypted, encryptionFor } from './locations/age.js';
export { branchText } from './locations/branches.js';
export { kindOfFile } from './locations/file-kind.js';
export { fileDestination, fileSource } from './locations/files.js';
export { Repository } from './locations/repository.js';
export { repositorySettings } from './locations/repository-settings.js';
export { restoreLostImages } from './lost-images.js';
export { lostVolumeAccess } from './lost-volumes.js';
export { volumeAccess } from './move-volumes.js';
export { type Reporter, reportBytes, sizeText } from './reporter.js';
export { importStore } from './restore/import-store.js';
export {
  checkPreparedRestore,
  hasPreparedRestore,
  type PreparedRestore,
  preparedAccess,
  prepareRestore,
  refusePreparedRestore,
} from './restore/prepare-restore.js';
export { restoreNamespace } from './restore/restore-namespace.js';
export { restoreVolumes } from './restore/restore-volumes.js';
export { recordBeforeRestore, recordUnknownCluster, reviewRestoredStore } from './restore/snapshot-access.js';
export { pressureWarning } from './room/transit.js';
export { backUpNow } from './schedule/back-up-now.js';
export { checkSchedules, reportChecks } from './schedule/check-schedules.js';
export { runSchedules } from './schedule/run-schedules.js';
export { type AppliedSchedule, applySchedule, removeSchedule, setSchedule } from './schedule/set-schedule.js';
export { openForBackups } from './schedule/used-repositories.js';
