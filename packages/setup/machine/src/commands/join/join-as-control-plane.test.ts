// @test bundle

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { StatusError } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { certificateNames, keyFileNames, writePrivate } from '@flotilla/cluster';
import { savedControlPlane } from '../../testing/saved-control-plane.js';
import { testMachine } from '../../testing/test-machine.js';
import { joinControlPlaneSteps } from './join-as-control-plane.js';

test('a join does not use the keys that a failed attempt has left, which may have been rotated since', async (t) => {
  const state = savedControlPlane(t);
  t.mock.method(state, 'load', () => undefined);
  for (const name of [keyFileNames.encryptionConfig, `${certificateNames.storeCa}.key`])
    writePrivate(join(state.pki, name), 'old');
  // A rotation deletes the uploaded keys.
  const get = () => Promise.reject(new StatusError(404, 'NotFound', 'not found'));
  const bootstrap = { resource: () => ({ get }) } as unknown as ApiClient;

  const [certificates] = joinControlPlaneSteps(state, testMachine('cp1'), { bootstrap, key: Buffer.alloc(32) }, () => {});

  await assert.rejects(async () => certificates?.run(), /run "flotilla certs upload"/);
});

test('a configured machine downloads the keys again only if one of them is missing', async (t) => {
  const state = savedControlPlane(t);
  const get = () => Promise.reject(new StatusError(404, 'NotFound', 'not found'));
  const bootstrap = { resource: () => ({ get }) } as unknown as ApiClient;
  const say = () => assert.fail('has the keys');
  const [certificates] = joinControlPlaneSteps(state, testMachine('cp1'), { bootstrap, key: Buffer.alloc(32) }, say);

  writePrivate(join(state.pki, keyFileNames.encryptionConfig), 'own');
  await assert.rejects(async () => certificates?.run(), /run "flotilla certs upload"/);
  writePrivate(join(state.pki, `${certificateNames.storeCa}.key`), 'own');
  await assert.rejects(async () => certificates?.run(), /has the keys/);
});

test("the store's steps are left out with a store elsewhere, and the check of its ports on request", (t) => {
  const machine = testMachine('cp1');
  const skipped = (changes: object, ignored: readonly string[] = []) => {
    const joining = { ...machine, settings: { ...machine.settings, ...changes } };
    const steps = joinControlPlaneSteps(savedControlPlane(t), joining, { bootstrap: {}, ignored } as never, () => {});
    return steps.filter((step) => step.isDone?.()).map(({ id }) => id);
  };
  assert.deepEqual(skipped({}), []);
  assert.deepEqual(skipped({}, ['Firewall']), ['ports']);
  assert.deepEqual(skipped({ storeHosts: ['192.0.2.2'] }), ['ports', 'promote']);
});
