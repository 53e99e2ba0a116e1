import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kinds, type Pod } from '@flotilla/api';
import { eventOf, isReady, requestDeletion, statusOf } from '../testing/node-objects.ts';
import { isGone, scripted, spec, type VirtualNode, virtualNode } from '../testing/virtual-node.ts';

const slowHook = { lifecycle: { preStop: { exec: { command: ['sleep', '200'] } } } };

for (const state of ['running', 'terminating', 'being restarted'] as const) {
  test(`a force-deleted pod that is ${state} stops within seconds, despite its hooks and sidecar`, async (t) => {
    const node = await virtualNode(t);
    const livenessProbe = { exec: { command: ['healthy'] }, periodSeconds: 1 };
    const main = scripted('main', { termMs: null }, { ...slowHook, livenessProbe });
    const sidecar = scripted('sidecar', { termMs: null }, { restartPolicy: 'Always' });
    node.addPod('db', spec([main], { initContainers: [sidecar], terminationGracePeriodSeconds: 300 }));
    const pod = await node.untilPod('db', isReady);
    if (state === 'terminating') requestDeletion(node, pod, 300);
    if (state === 'being restarted') for (const id of node.running(pod)) node.runtime.unhealthy.add(id);
    await node.api.sleep(10_000);
    assert.equal(node.running(pod).length, 2);
    await node.api.client().resource(kinds.pods).delete('db', { namespace: 'default', gracePeriodSeconds: 0 });
    await node.api.sleep(6_000);
    assert.ok(isGone(node, pod));
  });
}

test('without a pod network, only host-network pods start; the others follow when it is ready', async (t) => {
  const node = await virtualNode(t);
  await node.restart(() => {
    node.runtime.lacksNetworkPlugin = true;
  });
  const web = node.addPod('web', spec([scripted('main')]));
  node.addPod('installer', spec([scripted('main')], { hostNetwork: true }));
  await node.untilPod('installer', isReady);
  assert.equal((await eventOf(node, 'NetworkNotReady')).involvedObject.name, 'web');
  assert.ok(isGone(node, web));
  node.runtime.lacksNetworkPlugin = false;
  await node.api.sleep(6_000);
  assert.equal(node.running(web).length, 1);
});

/** Clears the Ready condition and nothing else, as the node controller does. */
function markUnready({ api }: VirtualNode, pod: Pod): void {
  const conditions = pod.status?.conditions?.map((one) => (one.type === 'Ready' ? { ...one, status: 'False' } : one));
  api.storage.put(kinds.pods, { ...pod, status: { ...pod.status, conditions } } as Pod);
}

for (const when of ['before', 'just after'] as const) {
  test(`a pod that is marked unready ${when} a kubelet restart is Ready only once its probe succeeds`, async (t) => {
    const node = await virtualNode(t);
    const main = scripted('main', {}, { readinessProbe: { exec: { command: ['ready'] }, periodSeconds: 600 } });
    for (const name of ['healthy', 'broken']) node.addPod(name, spec([main]));
    const pods = [await node.untilPod('healthy', isReady), await node.untilPod('broken', isReady)] as const;
    await node.restart(async () => {
      await node.api.sleep(60_000);
      for (const id of node.running(pods[1])) node.runtime.unready.add(id);
      if (when === 'before') for (const pod of pods) markUnready(node, pod);
    });
    await node.api.sleep(2_000);
    if (when === 'just after') for (const pod of pods) markUnready(node, pod);
    await node.api.sleep(2_000);
    assert.deepEqual([isReady(node.pod('healthy')!), isReady(node.pod('broken')!)], [true, false]);
  });
}

test('the Evicted event has annotations that name the resource and the containers', async (t) => {
  const node = await virtualNode(t);
  node.addPod('leak', spec([scripted('main', { memoryBytes: 2 ** 34 }), scripted('idle')]));
  assert.deepEqual((await eventOf(node, 'Evicted')).metadata.annotations, {
    starved_resource: 'memory',
    offending_containers: 'main',
    offending_containers_usage: '16Gi',
    grown_workload: 'Pod leak',
  });
});

test('a sync of an unready pod runs its readiness probe without waiting for the period', async (t) => {
  const node = await virtualNode(t);
  const readinessProbe = { exec: { command: ['ready'] }, periodSeconds: 3_600 };
  node.addPod('slow', spec([scripted('main', { warmUpMs: 5_000 }, { readinessProbe })]));
  await node.api.sleep(100_000);
  assert.ok(isReady(node.pod('slow')!));
  assert.equal(node.runtime.history.filter((line) => line === 'exec main ready').length, 2);
});

test('a crash is reported before the restart, so the pod is Ready only since then', async (t) => {
  const node = await virtualNode(t);
  const pod = node.addPod('web', spec([scripted('main')]));
  const readySince = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? '';
  const before = await node.untilPod('web', isReady);
  await node.api.sleep(60_000);
  node.runtime.exit(node.running(pod)[0] ?? '', 3);
  await node.untilPod('web', (now) => isReady(now) && statusOf(now, 'main')?.restartCount === 1);
  const versions = node.api.storage.eventsAfter(0).flatMap(({ object }) => (object.kind === 'Pod' ? (object as Pod) : []));
  assert.ok(versions.some((one) => !isReady(one) && statusOf(one, 'main')?.state?.terminated?.exitCode === 3));
  assert.ok(readySince(node.pod('web')!) > readySince(before));
});

test("a container's status has the full name of its image", async (t) => {
  const node = await virtualNode(t);
  node.addPod('web', spec([scripted('main', {}, { image: 'nginx' })]));
  assert.equal(statusOf(await node.untilPod('web', isReady), 'main')?.image, 'docker.io/library/nginx:latest');
});
