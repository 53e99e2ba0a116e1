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
