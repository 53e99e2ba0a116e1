export { type AppOptions, closeSignal, createApp, rejectionCode, type Upgrade, upgradeOf } from './create-app.js';
export { schemaController } from './schema-controller.js';
