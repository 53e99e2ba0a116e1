import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Definition, kinds, type Pod, type PodStatus } from '@flotilla/api';
import type { Controller } from '../controller.ts';
import { ready } from '../testing/run-pods.ts';
import { scenario, workloadSpec } from '../testing/scenario.ts';
import { daemonSetController } from './daemonset/index.ts';
import { jobController } from './job/index.ts';
import { replicaSetController } from './replicaset/index.ts';
import { statefulSetController } from './statefulset/index.ts';
import { taintEvictionController } from './taint-eviction/index.ts';

const rejected: PodStatus = { phase: 'Failed', reason: 'NodePorts', message: 'the port is taken' };
const evicted: PodStatus = { phase: 'Failed', reason: 'Evicted', conditions: [{ type: 'DisruptionTarget', status: 'True' }] };
/** Ends a loop without backoff, which would keep virtual time from advancing. */
const podsMax = 100;

/** Gives each new pod the status `node.status`, and counts the pods. */
async function start(t: TestContext, status: PodStatus, ...controllers: readonly Controller[]) {
  const world = await scenario(t, ...controllers);
  const node = { status, created: 0 };
  const { storage } = world.cluster;
  world.cluster.admit = ({ kind }) => assert.ok(kind !== 'Pod' || node.created < podsMax);
  t.after(
    storage.listen(({ definition, type, object }) => {
      if (definition.kind !== 'Pod' || type !== 'ADDED') return;
      node.created++;
      queueMicrotask(() => storage.update(kinds.pods, 'default', object.metadata.name, { ...object, status: node.status }, true));
    }),
  );
  const running = () =>
    world
      .list<Pod>(kinds.pods)
      .filter((pod) => pod.status?.phase === 'Running')
      .map(({ metadata }) => metadata.name);
  return { ...world, node, running };
}

const workloads: readonly (readonly [Definition, Controller, object])[] = [
  [kinds.replicaSets, replicaSetController, {}],
  [kinds.statefulSets, statefulSetController, { podManagementPolicy: 'Parallel' }],
];

for (const [kind, controller, fields] of workloads) {
  const spec = { ...workloadSpec(), ...fields, replicas: 1 };

  test(`a ${kind.kind} backs off while its pods are rejected, and recovers within five minutes`, async (t) => {
    const { cluster, create, events, node, running } = await start(t, rejected, controller);
    await create(kind, 'web', { spec });
    await cluster.sleep(59_000);
    assert.equal(node.created, 8, 'three pods immediately, then one after 1, 3, 7, 15 and 31 s');
    assert.match(events(), /ReplacementBackOff: .*NodePorts: the port is taken/);
    await cluster.sleep(1_140_000);
    assert.equal(node.created, 14);
    node.status = ready;
    await cluster.sleep(300_000);
    assert.equal(running().length, 1);
  });

  test(`a ${kind.kind} replaces an evicted pod immediately, and backs off if it is evicted again within half an hour`, async (t) => {
    const { cluster, create, events, list, node } = await start(t, ready, controller);
    const secondsToReturn = async (ageMs: number) => {
      await cluster.sleep(ageMs);
      const before = node.created;
      const pod = list<Pod>(kinds.pods).find((one) => one.status?.phase === 'Running') ?? assert.fail('no pod runs');
      cluster.storage.update(kinds.pods, 'default', pod.metadata.name, { ...pod, status: evicted }, true);
      let seconds = 0;
      for (await cluster.sleep(5_000); node.created === before; seconds += 10) await cluster.sleep(10_000);
      return seconds;
    };
    await create(kind, 'web', { spec });
    const waits = [];
    for (const ageMs of [600_000, 300_000, 300_000, 2_000_000]) waits.push(await secondsToReturn(ageMs));
    assert.deepEqual(waits, [0, 40, 80, 0]);
    assert.match(events(), /ReplacementBackOff: .*evicted repeatedly/);
  });

  test(`a ${kind.kind} backs off while a taint evicts its pods`, async (t) => {
    const { cluster, create, events, node } = await start(t, { phase: 'Pending' }, controller, taintEvictionController);
    await create(kinds.nodes, 'n', { spec: { taints: [{ key: 'closed', effect: 'NoExecute' }] } });
    const template = { ...spec.template, spec: { ...spec.template.spec, nodeName: 'n', terminationGracePeriodSeconds: 0 } };
    await create(kind, 'web', { spec: { ...spec, template } });
    await cluster.sleep(59_000);
    assert.equal(node.created, 8);
    assert.match(events(), /ReplacementBackOff: .*node n has a NoExecute taint/);
  });

  test(`the backoff of a ${kind.kind} delays neither other replicas nor a new template`, async (t) => {
    const { cluster, create, patch, remove, node, running } = await start(t, rejected, controller);
    await create(kind, 'web', { spec });
    await cluster.sleep(70_000);
    node.status = ready;
    await patch(kind, 'web', { spec: { replicas: 2 } });
    await remove(kinds.pods, running()[0]!);
    assert.equal(running().length, 1);
    await patch(kind, 'web', { spec: workloadSpec('two') });
    assert.equal(running().length, 2);
  });

  test(`a ${kind.kind} never backs off for a wave of failures, for deleted pods, or for pods that have run`, async (t) => {
    const { cluster, create, events, remove, setStatus, running } = await start(t, ready, controller);
    await create(kind, 'web', { spec: { ...spec, replicas: 6 } });
    for (const name of running()) await setStatus(kinds.pods, name, rejected);
    for (let round = 0; round < 4; round++) {
      for (const name of running()) await remove(kinds.pods, name);
      await cluster.sleep(61_000);
      await setStatus(kinds.pods, running()[0]!, rejected);
      assert.equal(running().length, 6);
    }
    assert.doesNotMatch(events(), /ReplacementBackOff/);
  });
}

for (const phase of ['Failed', 'Succeeded'] as const) {
  test(`a DaemonSet backs off while its new pods become ${phase}`, async (t) => {
    const { cluster, create, node } = await start(t, { phase }, daemonSetController);
    await create(kinds.nodes, 'n');
    await create(kinds.daemonSets, 'web', { spec: workloadSpec() });
    await cluster.sleep(59_000);
    assert.ok(node.created > 2 && node.created < 10, `${node.created} pods`);
  });
}

test('a Job backs off while its pods are rejected', async (t) => {
  const { cluster, create, node } = await start(t, rejected, jobController);
  const { selector, template } = workloadSpec();
  const never = { ...template, spec: { ...template.spec, restartPolicy: 'Never' } };
  await create(kinds.jobs, 'web', { spec: { selector, manualSelector: true, template: never, backoffLimit: podsMax } });
  await cluster.sleep(59_000);
  assert.equal(node.created, 3);
});

test('a pod that was evicted before the controller saw it does not make the next eviction a repeated one', async (t) => {
  const { cluster, create, list, remove, setStatus } = await scenario(t, replicaSetController);
  const active = () => list<Pod>(kinds.pods).filter(({ status }) => status?.phase !== 'Failed');
  await create(kinds.replicaSets, 'web', { spec: { ...workloadSpec(), replicas: 1 } });
  await cluster.sleep(3_600_000);
  const first = active()[0]!;
  cluster.storage.put(kinds.pods, { ...first, metadata: { ...first.metadata, name: 'old', uid: 'old' }, status: evicted });
  await remove(kinds.pods, first.metadata.name);

  await setStatus(kinds.pods, active()[0]!.metadata.name, evicted);
  assert.equal(active().length, 1);
});
