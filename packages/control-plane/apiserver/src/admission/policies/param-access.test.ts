import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds } from '@flotilla/api';
import { anonymousUser } from '../../requests/user-info.js';
import type { Loose } from '../../testing/registries.js';
import { paramAccess } from './param-access.js';

test("changing a binding's spec needs access to its params, unless the cluster is an upgraded one", async () => {
  const plugin = paramAccess({ authorize: () => ({ verdict: 'no-opinion', reason: '' }) });
  const spec = { policyName: 'p', paramRef: { name: 'secret' } };
  const update = async (change: object, annotations = {}) => {
    const request: Loose = {
      definition: kinds.mutatingAdmissionPolicyBindings,
      name: 'b',
      user: anonymousUser,
      old: { spec },
      object: { spec: { ...spec, ...change } },
    };
    const reads: Loose = { live() {}, cached: () => ({ get: () => ({ metadata: { annotations } }) }) };
    await plugin.validate?.(request, reads);
  };
  const legacy = { 'legacy.flotilla.local/lenient-validation': 'true' };
  await update({});
  await assert.rejects(update({ matchResources: {} }), /spec.paramRef: Forbidden/);
  await update({ matchResources: {} }, legacy);
  await assert.rejects(update({ policyName: 'q' }, legacy), /spec.paramRef: Forbidden/);
});
