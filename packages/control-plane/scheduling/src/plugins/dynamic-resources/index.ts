import type { Plugin } from '../../framework/plugin.js';

const rejection = { reasons: ['dynamic resource allocation is not supported; remove spec.resourceClaims'], unresolvable: true };

/**
 * Rejects pods with ResourceClaims. Devices are never allocated, so such a pod could not start, but would
 * still occupy a node and preempt running pods.
 */
export const dynamicResources: Plugin = {
  name: 'DynamicResources',
  preFilter: (_state, { pod }) => ((pod.spec.resourceClaims ?? []).length > 0 ? { rejection } : undefined),
};
