export { keepSettings, keptText, machineMentions, withoutDefaults } from './keep-settings.js';
export { clusterValues } from './machine-values.js';
export { assignmentsOf } from './values.js';
