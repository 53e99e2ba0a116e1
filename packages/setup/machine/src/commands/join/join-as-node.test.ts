// @test bundle

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { resourceTypes, StatusError } from '@flotilla/api';
import { StateDir, writePrivate } from '@flotilla/cluster';
import { ownId, runningMachine } from '../../testing/running-machine.js';
import { testMachine } from '../../testing/test-machine.js';
import { isRejoining, joinNodeSteps } from './join-as-node.js';

test('a node keeps its credentials only if they name this machine, and the cluster accepts them', async (t) => {
  const { state, client, pages, print } = await runningMachine(t);
  const cluster = { info: { server: 'https://api', ca: '' }, bootstrap: client };
  const keeps = async (name: string, id?: string) => {
    const steps = joinNodeSteps(state, { ...testMachine(name), id } as never, cluster, print);
    return steps.find((step) => step.id === 'certificates')?.isDone?.();
  };
  const failWith = (code: number, reason: 'Unauthorized' | 'BadRequest') =>
    pages.set('/api', () => {
      throw new StatusError(code, reason, reason);
    });

  pages.set('/api', () => '{}');
  assert.deepEqual([await keeps('cp1'), await keeps('cp1', ownId), await keeps('n2')], [true, false, false]);
  failWith(401, 'Unauthorized');
  assert.equal(await keeps('cp1'), false);
  failWith(400, 'BadRequest');
  await assert.rejects(keeps('cp1'), /BadRequest/);
});

test("a machine rejoins if it has the cluster's CA, but not under the name of another machine's Node", async (t) => {
  const { state, client, addNode } = await runningMachine(t);
  const rejoins = (ca: string, at = state) => isRejoining(at, client, { server: 'https://api', ca });
  const report = (machineID: string) =>
    client
      .resource(resourceTypes.nodes)
      .patch('cp1', { status: { nodeInfo: { machineID } } } as object, { subresource: 'status' });
  writePrivate(join(state.pki, 'ca.crt'), 'own\n');
  assert.deepEqual([await rejoins('own'), await rejoins('other')], [true, false]);
  assert.equal(await rejoins('own', new StateDir(join(state.root, 'new'), state.pki)), false);

  await addNode('cp1', '192.0.2.1');
  await report('another');
  assert.equal(await rejoins('other'), false);
});
