export { keptDirectories } from './local-volumes.js';
export { deleteState, deletionReport, hasDataOnOwnDisk, isWiped } from './operations/delete-state.js';
