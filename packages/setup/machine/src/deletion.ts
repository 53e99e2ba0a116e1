export { deleteState, deletionReport, hasDataOnOwnDisk, isWiped } from './commands/reset/delete-state.js';
export { keptDirectories } from './local/local-volumes.js';
