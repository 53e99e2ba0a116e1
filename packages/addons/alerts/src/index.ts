export { httpCaller } from './http-caller.js';
export { localCopyIn } from './local-copy.js';
export { runNotifier } from './notifier.js';
export { testCall } from './receivers.js';
export { changedSettings, formats, parseSettings } from './settings.js';
export { deleteSettings, readSettings, saveSettings } from './shared-record.js';
