import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Container, kinds, type Pod } from '@flotilla/api';
import { RuntimeError, runtimeDir } from '@flotilla/runtimes';
import { ProcessRuntime } from '@flotilla/runtimes/process';
import { eventually } from '@flotilla/testing';
import { nodeName, testNode } from '../testing/test-node.js';

const timeout = 60_000;

async function startNode(t: TestContext) {
  const node = await testNode(t, { nodeStatusUpdateMs: 50 });
  const stop = await node.start();
  await eventually('the node is registered', () => node.node() !== undefined);
  node.assignRange('127.61.12.0/24');
  return { node, stop };
}

function shell(name: string, script: string): Container {
  return { name, image: 'shell', command: ['/bin/sh', '-c', script] };
}

const isRunning = ({ status }: Pod) => status?.phase === 'Running';
const statesOf = ({ status }: Pod) => status?.containerStatuses?.map(({ state }) => Object.keys(state ?? {})[0]).join();

test('a pod past its deadline is not Failed until its last container has stopped', { timeout }, async (t) => {
  const { node } = await startNode(t);
  const [ready, release] = [join(node.rootDir, 'ready'), join(node.rootDir, 'release')];
  const slow = shell('slow', `trap '' TERM; : >${ready}; until [ -e ${release} ]; do sleep 0.05; done`);
  node.addPod('job', { restartPolicy: 'Never', containers: [shell('quick', 'exec sleep 600'), slow] });
  await eventually('the slow container ignores SIGTERM', () => existsSync(ready));
  const pod = await node.untilPod('job', isRunning);
  node.api.storage.put(kinds.pods, { ...pod, spec: { ...pod.spec, activeDeadlineSeconds: 0 } });
  const { status } = await node.untilPod('job', (seen) => statesOf(seen) === 'terminated,running');
  assert.deepEqual([status?.phase, status?.reason], ['Running', undefined]);
  await writeFile(release, '');
  const failed = await node.untilPod('job', (seen) => seen.status?.phase === 'Failed');
  assert.deepEqual([statesOf(failed), failed.status?.reason], ['terminated,terminated', 'DeadlineExceeded']);
});

test('a deletion still runs the preStop hook after an earlier container stop failed', { timeout }, async (t) => {
  const { node } = await startNode(t);
  const hooks = join(node.rootDir, 'hooks');
  const lifecycle = { preStop: { exec: { command: ['/bin/sh', '-c', `echo hook >>${hooks}`] } } };
  const container = { ...shell('main', 'exec sleep 600'), lifecycle };
  node.addPod('web', { restartPolicy: 'Always', terminationGracePeriodSeconds: 0, containers: [container] });
  const pod = await node.untilPod('web', isRunning);
  const { stopContainer } = ProcessRuntime.prototype;
  const failAfterStop: typeof stopContainer = async function (this: ProcessRuntime, id, deadline) {
    await stopContainer.call(this, id, deadline);
    throw new RuntimeError('connection closed');
  };
  t.mock.method(ProcessRuntime.prototype, 'stopContainer', failAfterStop, { times: 1 });
  node.api.storage.put(kinds.pods, { ...pod, spec: { ...pod.spec, containers: [{ ...container, image: 'other' }] } });
  const restarted = await node.untilPod(
    'web',
    (seen) => seen.status?.containerStatuses?.[0]?.restartCount === 1 && statesOf(seen) === 'running',
  );
  const metadata = { ...restarted.metadata, deletionTimestamp: '2026-01-01T00:00:00Z', deletionGracePeriodSeconds: 30 };
  node.api.storage.put(kinds.pods, { ...restarted, metadata });
  await eventually('the pod is deleted', () => node.pod('web') === undefined);
  assert.equal(await readFile(hooks, 'utf8'), 'hook\n');
});

test('disk pressure deletes the files of finished and evicted pods, and both keep their status', {
  timeout,
}, async (t) => {
  const { node, stop } = await startNode(t);
  const initContainers = [shell('init', 'true')];
  node.addPod('done', { restartPolicy: 'Never', initContainers, containers: [shell('main', 'exit 3')] });
  const writer = { ...shell('main', 'exec sleep 600'), volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  node.addPod('writer', { initContainers, containers: [writer], volumes: [{ name: 'v', emptyDir: {} }] });
  const done = await node.untilPod('done', ({ status }) => status?.phase === 'Failed');
  await node.untilPod('writer', isRunning);
  await stop();
  const containers = join(runtimeDir(node.rootDir, 'process'), 'containers');
  assert.equal((await readdir(containers)).length, 4);

  const full = {
    signal: 'nodefs.available',
    least: { value: 2 ** 60 },
    hard: true,
    graceMs: 0,
    minimumReclaim: { value: 0 },
  } as const;
  await node.start({ thresholds: [full] });
  const left = async () => [...(await readdir(containers)), ...(await readdir(join(node.rootDir, 'pods')))];
  await eventually('the files of both pods are deleted', async () => (await left()).length === 0);
  const evicted = await node.untilPod('writer', ({ status }) => status?.reason === 'Evicted');
  assert.equal(statesOf(evicted), 'terminated');
  const current = node.pod('done') as Pod;
  node.api.storage.put(kinds.pods, { ...current, metadata: { ...current.metadata, generation: 2 } });
  const { status } = await node.untilPod('done', (seen) => seen.status?.observedGeneration === 2);
  assert.deepEqual(status?.containerStatuses, done.status?.containerStatuses);
  assert.equal(status?.conditions?.find(({ type }) => type === 'Initialized')?.status, 'True');
});

test('a deleted Node is not registered again until its kubelet restarts', { timeout }, async (t) => {
  const { node, stop } = await startNode(t);
  let requests = 0;
  node.api.storage.delete(kinds.nodes, '', nodeName, {});
  node.api.fault = () => void requests++;
  await eventually('the kubelet has tried to report several times', () => requests > 10);
  assert.equal(node.node(), undefined);
  await stop();
  await node.start();
  await eventually('the node is registered again', () => node.node() !== undefined);
});
