// @test tier=all cluster=small

import assert from 'node:assert/strict';
import { fileRequires } from '@flotilla/testing';
import { chromium, SimulatedVisitor } from '../harness/simulated-dashboard.ts';

const { test } = fileRequires(chromium);

test('a list shows what another client creates', async () => {
  const user = await SimulatedVisitor.signedIn('live');
  await user.open('/list/core/v1/configmaps?ns=live');
  await user.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'prices' } });
  await user.link('prices').waitFor();
  await user.leave();
  assert.deepEqual(user.errors, []);
});
