export { keptName } from './layout.js';
export { missingDisks, recordMounts, refuseMissingDisks } from './missing-disks.js';
export { type StateEntry, scratchDirectory, surveyState, volumesDisk } from './survey.js';
