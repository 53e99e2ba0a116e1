// @test bundle

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resourceTypes } from '@flotilla/api';
import { uploadSettings } from '../../cluster/publish-cluster-config.js';
import { setSchedulable } from '../../settings/schedulable.js';
import { readVacancies } from '../../settings/vacancies.js';
import { fakeMember } from '../../testing/fake-members.js';
import { runningMachine } from '../../testing/running-machine.js';
import { testMachine } from '../../testing/test-machine.js';
import { replaceNode } from './replace.js';

const settings = { ...testMachine('cp1').settings, controlPlaneEndpoint: '192.0.2.1:6443' };

for (const [title, name, isSchedulable, vacancies] of [
  ['a control plane that ran pods passes that on to its successor', 'cp3', true, ['cp3']],
  ['a control plane that ran no pods passes nothing on', 'cp3', false, []],
  ['a worker passes nothing on', 'n3', true, []],
] as const)
  test(title, async (t) => {
    const { state, client, addNode, nodeNames } = await runningMachine(t, [fakeMember(1), fakeMember(2)], { settings });
    await uploadSettings(client, settings);
    await addNode(name, '192.0.2.3');
    await setSchedulable(client, name, isSchedulable);
    const silent = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
    await client.resource(resourceTypes.nodes).patch(name, { status: silent } as object, { subresource: 'status' });

    const access = { client, lastBackups: async () => new Map() } as never;
    const planFor = (node: string) => {
      const operation = replaceNode(state, { node } as never, access, []);
      return 'next' in operation ? operation.next(undefined) : assert.fail('no controller');
    };
    assert.equal((await planFor('cp1')).kind, 'refuse');
    const plan = await planFor(name);
    assert.ok(plan.kind === 'steps', JSON.stringify(plan));
    await plan.steps.find(({ id }) => id === 'delete-node')?.run(new AbortController().signal, async () => {});
    assert.deepEqual([await readVacancies(client), await nodeNames()], [vacancies, []]);
  });
