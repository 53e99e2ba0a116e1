export { type FeatureGates, isFeatureGate, isGateEnabled, parseFeatureGates } from './feature-gates.js';
export { removedGates, restrictingSettings } from './known-gates.js';
