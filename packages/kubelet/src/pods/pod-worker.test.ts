import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Container, type ContainerStatus, type CSIDriver, type Event, kinds, type Pod, type PodSpec } from '@flotilla/api';
import { GrpcError } from '@flotilla/grpc';
import { pidsWithEnvironment } from '@flotilla/runtimes/testing';
import { until } from '@flotilla/testing';
import { FolderDriver } from '../testing/folder-driver.js';
import { type TestNode, testNode } from '../testing/test-node.js';

const timeout = 30_000;

async function nodeWithRange(subject: TestNode): Promise<() => Promise<void>> {
  const stop = await subject.start();
  await until(() => subject.node() !== undefined);
  subject.assignRange('127.61.2.0/24');
  return stop;
}

function container(name: string, script: string, more: Partial<Container> = {}): Container {
  return { name, image: 'example.org/shell', command: ['/bin/sh', '-c', script], ...more };
}

function spec(containers: readonly Container[], more: Partial<PodSpec> = {}): PodSpec {
  return { containers, terminationGracePeriodSeconds: 5, ...more };
}

function statusOf(pod: Pod | undefined, name: string): ContainerStatus | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod?.status ?? {};
  return [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name);
}

function isReady(pod: Pod): boolean {
  return pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

/** Marks the pod as terminating, as the API server does for a graceful deletion. */
function requestDeletion({ api }: TestNode, pod: Pod, deletionGracePeriodSeconds: number): void {
  const metadata = { ...pod.metadata, deletionTimestamp: '2026-01-01T00:00:00Z', deletionGracePeriodSeconds };
  api.storage.put(kinds.pods, { ...(api.storage.find(kinds.pods, 'default', pod.metadata.name ?? '') ?? pod), metadata } as Pod);
}

/** The last version of the pod that the API stored. */
function lastOf({ api }: TestNode, { metadata: { uid } }: Pod): Pod {
  const states = api.storage.eventsAfter(0).filter(({ object }) => object.metadata.uid === uid);
  return states.at(-1)?.object as Pod; // the UID identifies a Pod
}

async function eventOf({ api }: TestNode, reason: string): Promise<Event> {
  const find = () => api.storage.list(kinds.events).find((event) => event.reason === reason);
  await until(() => find() !== undefined);
  return find() as Event; // found by the wait above
}

function isGone(pod: Pod): boolean {
  return pidsWithEnvironment(`POD_UID=${pod.metadata.uid}`).length === 0;
}

const stubborn = "trap '' TERM; echo up; while :; do sleep 0.05; done";

test('a second delete shortens the grace period', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  subject.addPod('slow', spec([container('main', stubborn)]));
  const pod = await subject.untilPod('slow', isReady);
  requestDeletion(subject, pod, 600);
  await until(() => subject.api.storage.list(kinds.events).some(({ reason }) => reason === 'Killing'));
  assert.ok(!isGone(pod));
  requestDeletion(subject, pod, 0);
  await until(() => subject.pod('slow') === undefined);
  assert.ok(isGone(pod));
});

test('writes the final status before deleting the pod from the API', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  subject.addPod('web', spec([container('main', "trap 'exit 3' TERM; while :; do sleep 0.05; done")]));
  const pod = await subject.untilPod('web', isReady);
  requestDeletion(subject, pod, 5);
  await until(() => subject.pod('web') === undefined);
  const last = lastOf(subject, pod);
  assert.equal(statusOf(last, 'main')?.state?.terminated?.exitCode, 3);
  assert.equal(last.status?.phase, 'Failed');
  assert.equal(isReady(last), false);
});

test('sends SIGTERM before SIGKILL even with a grace period of 0', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const asked = join(subject.rootDir, 'asked');
  subject.addPod('web', spec([container('main', `trap 'sleep 0.2; touch ${asked}; exit' TERM; while :; do sleep 0.05; done`)]));
  const pod = await subject.untilPod('web', isReady);
  requestDeletion(subject, pod, 0);
  await until(() => subject.pod('web') === undefined);
  await until(() => isGone(pod));
  assert.ok(existsSync(asked));
});

test('stops a pod that is force-deleted from the API', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  subject.addPod('web', spec([container('main', 'sleep 600')]));
  const pod = await subject.untilPod('web', isReady);
  subject.api.storage.delete(kinds.pods, 'default', 'web', {});
  await until(() => isGone(pod));
});

test('a new pod runs independently of a terminating pod with the same name', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  subject.addPod('web', spec([container('main', stubborn)], { terminationGracePeriodSeconds: 2 }));
  const first = await subject.untilPod('web', isReady);
  subject.api.storage.delete(kinds.pods, 'default', 'web', {});
  subject.addPod('web', spec([container('main', 'sleep 600')]));
  const second = await subject.untilPod('web', isReady);
  assert.notEqual(second.metadata.uid, first.metadata.uid);
  assert.notEqual(second.status?.podIP, first.status?.podIP);
  assert.ok(!isGone(first));
  await until(() => isGone(first));
  assert.ok(!isGone(second));
});

test('runs postStart after the container starts, and preStop before SIGTERM', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const file = join(subject.rootDir, 'hooks');
  const note = (text: string) => ({ exec: { command: ['/bin/sh', '-c', `echo ${text} >> ${file}`] } });
  const lifecycle = { postStart: note('postStart'), preStop: note('preStop') };
  const script = `trap 'echo TERM >> ${file}; exit 0' TERM; while :; do sleep 0.05; done`;
  const terminationGracePeriodSeconds = 60 * 24 * 3_600; // overflows a 32-bit timer
  subject.addPod('web', { ...spec([container('main', script, { lifecycle })]), terminationGracePeriodSeconds });
  const pod = await subject.untilPod('web', isReady);
  requestDeletion(subject, pod, 5);
  await until(() => subject.pod('web') === undefined);
  assert.equal(await readFile(file, 'utf8'), 'postStart\npreStop\nTERM\n');
});

test('a failed liveness probe restarts the container', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const file = join(subject.rootDir, 'alive');
  await writeFile(file, '');
  const livenessProbe = {
    exec: { command: ['/bin/sh', '-c', `test -e ${file} && rm ${file} || exit 1`] },
    periodSeconds: 1,
    failureThreshold: 1,
  };
  const script = `[ ! -e ${file}.once ] || touch ${file}; touch ${file}.once; exec sleep 600`;
  subject.addPod('web', spec([container('main', script, { livenessProbe })]));
  const pod = await subject.untilPod('web', (seen) => (statusOf(seen, 'main')?.restartCount ?? 0) === 1);
  assert.equal(statusOf(pod, 'main')?.lastState?.terminated?.exitCode, 143);
  await until(() => subject.api.storage.list(kinds.events).some(({ reason }) => reason === 'Killing'));
  const events = subject.api.storage.list(kinds.events);
  assert.ok(events.some(({ reason, message }) => reason === 'Unhealthy' && message?.startsWith('Liveness probe failed:')));
  const killing = events.find(({ reason }) => reason === 'Killing');
  assert.equal(killing?.message, 'Container main failed liveness probe, will be restarted');
  assert.equal(killing?.involvedObject.fieldPath, 'spec.containers{main}');
});

test('a sidecar starts before later containers, and stops when they have completed', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const file = join(subject.rootDir, 'order');
  const sidecar = container('side', `echo side >> ${file}; exec sleep 600`, { restartPolicy: 'Always' });
  const init = container('init', `echo init >> ${file}`);
  const main = container('main', `echo main >> ${file}`);
  subject.addPod('job', spec([main], { initContainers: [sidecar, init], restartPolicy: 'Never' }));
  const pod = await subject.untilPod('job', ({ status }) => status?.phase === 'Succeeded');
  assert.deepEqual((await readFile(file, 'utf8')).trim().split('\n'), ['side', 'init', 'main']);
  await until(() => isGone(pod));
  await subject.untilPod('job', (seen) => statusOf(seen, 'side')?.state?.terminated !== undefined);
});

test('sidecars stop after the app containers, in reverse start order', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const file = join(subject.rootDir, 'order');
  const slow = (name: string, more: Partial<Container> = {}) =>
    container(name, `trap 'sleep 0.2; echo ${name} >> ${file}; exit 0' TERM; while :; do sleep 0.05; done`, more);
  const sidecar = { restartPolicy: 'Always' };
  subject.addPod('web', spec([slow('main')], { initContainers: [slow('first', sidecar), slow('second', sidecar)] }));
  const pod = await subject.untilPod('web', isReady);
  requestDeletion(subject, pod, 10);
  await until(() => subject.pod('web') === undefined);
  assert.deepEqual((await readFile(file, 'utf8')).trim().split('\n'), ['main', 'second', 'first']);
});

test("a probe's terminationGracePeriodSeconds overrides the pod's", { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const livenessProbe = { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 1, terminationGracePeriodSeconds: 1 };
  subject.addPod('web', spec([container('main', stubborn, { livenessProbe })], { terminationGracePeriodSeconds: 600 }));
  const pod = await subject.untilPod('web', (seen) => (statusOf(seen, 'main')?.restartCount ?? 0) === 1);
  assert.equal(statusOf(pod, 'main')?.lastState?.terminated?.exitCode, 137);
});

test('a downward API volume is updated as soon as the pod labels change', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const volumes = [{ name: 'about', downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } }];
  const volumeMounts = [{ name: 'about', mountPath: '/about' }];
  const script = 'until grep -q new $FLOTILLA_ROOT/about/labels; do sleep 0.05; done';
  subject.addPod('web', spec([container('main', script, { volumeMounts })], { volumes, restartPolicy: 'Never' }));
  const pod = await subject.untilPod('web', isReady);
  subject.api.storage.put(kinds.pods, { ...pod, metadata: { ...pod.metadata, labels: { state: 'new' } } });
  await subject.untilPod('web', ({ status }) => status?.phase === 'Succeeded');
});

test('an ephemeral container with an unknown target gets CreateContainerConfigError', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const look = { ...container('look', 'exit 0'), targetContainerName: 'nobody' };
  subject.addPod('p', spec([container('main', 'sleep 600')], { ephemeralContainers: [look] }));
  const waiting = ({ status }: Pod) => status?.ephemeralContainerStatuses?.[0]?.state?.waiting;
  const pod = await subject.untilPod('p', (seen) => waiting(seen)?.reason === 'CreateContainerConfigError');
  assert.equal(waiting(pod)?.message, 'unable to find target container nobody');
  const event = await eventOf(subject, 'Failed');
  assert.equal(event.involvedObject.fieldPath, 'spec.ephemeralContainers{look}');
});

test('stops and fails a pod that exceeds activeDeadlineSeconds', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  subject.addPod('late', spec([container('main', 'sleep 600')], { activeDeadlineSeconds: 1, restartPolicy: 'Never' }));
  const pod = await subject.untilPod('late', ({ status }) => status?.phase === 'Failed');
  assert.equal(pod.status?.reason, 'DeadlineExceeded');
  await until(() => isGone(pod));
  const { type, message } = await eventOf(subject, 'DeadlineExceeded');
  assert.deepEqual([type, message], ['Normal', 'Pod was active on the node longer than the specified deadline']);
});

test('a slow postStart hook reports ContainerCreating and does not block other pods', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const file = join(subject.rootDir, 'go');
  const lifecycle = { postStart: { exec: { command: ['sh', '-c', `until test -e ${file}; do sleep 0.05; done`] } } };
  const slow = spec([container('main', 'sleep 600', { lifecycle })], { terminationGracePeriodSeconds: 1 });
  for (let i = 0; i < 9; i++) subject.addPod(`slow-${i}`, slow);
  subject.addPod('web', slow);
  const pod = await subject.untilPod('web', (seen) => statusOf(seen, 'main')?.state?.waiting?.reason === 'ContainerCreating');
  assert.deepEqual([pod.status?.phase, isReady(pod)], ['Pending', false]);
  requestDeletion(subject, subject.pod('slow-0') as Pod, 1);
  await until(() => subject.pod('slow-0') === undefined);
  subject.addPod('other', spec([container('main', 'sleep 600')]));
  await subject.untilPod('other', isReady);
  await writeFile(file, '');
  const ready = await subject.untilPod('web', isReady);
  assert.equal(statusOf(ready, 'main')?.restartCount, 0, 'a hook has all the time that it takes');
});

test('a failed postStart hook stops the container, and its output reaches no event', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const stopped = join(subject.rootDir, 'stopped');
  const preStop = { exec: { command: ['sh', '-c', `echo preStop >${stopped}`] } };
  const lifecycle = { postStart: { exec: { command: ['sh', '-c', 'echo because; exit 2'] } }, preStop };
  subject.addPod('web', spec([container('main', 'sleep 600', { lifecycle })], { restartPolicy: 'Never' }));
  await subject.untilPod('web', ({ status }) => status?.phase === 'Failed');
  assert.equal((await eventOf(subject, 'FailedPostStartHook')).message, 'PostStartHook failed');
  assert.equal((await eventOf(subject, 'Killing')).message, 'FailedPostStartHook');
  assert.equal(await readFile(stopped, 'utf8'), 'preStop\n');
});

test('the output of a failed preStop hook reaches no event', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const lifecycle = { preStop: { exec: { command: ['sh', '-c', 'echo secret; exit 2'] } } };
  subject.addPod('web', spec([container('main', 'exec sleep 600', { lifecycle })]));
  requestDeletion(subject, await subject.untilPod('web', isReady), 5);
  assert.equal((await eventOf(subject, 'FailedPreStopHook')).message, 'PreStopHook failed');
});

test('a pod that claims to be static does not preempt others', { timeout }, async (t) => {
  const subject = await testNode(t, { maxPods: 1 });
  await nodeWithRange(subject);
  const first = subject.addPod('first', spec([container('main', 'exec sleep 600')]));
  await subject.untilPod('first', isReady);
  const metadata = { name: 'second', namespace: 'default', annotations: { 'kubernetes.io/config.source': 'file' } };
  subject.api.storage.put(kinds.pods, { apiVersion: 'v1', kind: 'Pod', metadata, spec: first.spec } as Pod);
  const second = await subject.untilPod('second', ({ status }) => status?.phase === 'Failed' || status?.phase === 'Running');
  assert.equal(second.status?.reason, 'OutOfpods');
});

test('resizes a container in place or by restart, and reports an infeasible resize', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const resources = (cpu: string) => ({ requests: { cpu }, limits: { cpu } });
  const forever = 'while :; do sleep 0.05; done';
  const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
  subject.addPod('web', spec([container('main', forever, { resources: resources('100m'), resizePolicy })]));
  const before = await subject.untilPod('web', isReady);
  assert.deepEqual(statusOf(before, 'main')?.resources, resources('100m'));
  const resize = (wanted: Container['resources']) => {
    const pod = subject.pod('web') as Pod;
    const containers = pod.spec.containers.map((one) => ({ ...one, resources: wanted ?? {} }));
    subject.api.storage.put(kinds.pods, { ...pod, spec: { ...pod.spec, containers } } as Pod);
  };
  const pending = (pod: Pod) => pod.status?.conditions?.find(({ type }) => type === 'PodResizePending');
  resize(resources('200m'));
  const after = await subject.untilPod('web', (pod) => statusOf(pod, 'main')?.resources?.limits?.['cpu'] === '200m');
  assert.equal(statusOf(after, 'main')?.containerID, statusOf(before, 'main')?.containerID);
  assert.deepEqual(statusOf(after, 'main')?.allocatedResources, { cpu: '200m' });
  const told = `{"containers":[{"name":"main","resources":{"limits":{"cpu":"200m"},"requests":{"cpu":"200m"}}}],"generation":${after.metadata.generation}}`;
  assert.equal((await eventOf(subject, 'ResizeCompleted')).message, `Pod resize completed: ${told}`);
  resize(resources('9000'));
  const refused = pending(await subject.untilPod('web', (pod) => pending(pod) !== undefined));
  assert.equal(refused?.reason, 'Infeasible');
  assert.match(refused.message ?? '', /^Node didn't have enough capacity: cpu, requested: 9000000, capacity: \d+$/);
  assert.deepEqual(statusOf(subject.pod('web'), 'main')?.resources, resources('200m'));
  const more = { ...resources('200m'), limits: { cpu: '200m', memory: '64Mi' } };
  resize(more);
  const restarted = await subject.untilPod('web', (pod) => statusOf(pod, 'main')?.restartCount === 1 && isReady(pod));
  assert.deepEqual(statusOf(restarted, 'main')?.resources, more);
  assert.equal(pending(restarted), undefined);
  const ends = () => subject.api.storage.list(kinds.events).filter(({ reason }) => reason === 'ResizeCompleted');
  await until(() => ends().length === 2);
});

test('a pod with hostUsers: false does not start on a runtime without user namespaces', { timeout }, async (t) => {
  const subject = await testNode(t);
  await nodeWithRange(subject);
  const { metadata } = subject.addPod('web', spec([container('main', 'sleep 600')], { hostUsers: false }));
  const refused = () => subject.api.storage.list(kinds.events).find(({ reason }) => reason === 'FailedCreatePodSandBox');
  await until(() => refused() !== undefined);
  assert.match(refused()?.message ?? '', /can't set spec.hostUsers: false, runtime does not support user namespaces/);
  assert.deepEqual(pidsWithEnvironment(`POD_UID=${metadata.uid}`), []);
});

test('evicts a pod that exceeds its emptyDir sizeLimit', { timeout }, async (t) => {
  const subject = await testNode(t);
  const stop = await nodeWithRange(subject);
  const script = 'head -c 3000000 /dev/zero > "$FLOTILLA_ROOT/cache/file"; echo done; exec sleep 600';
  const volumes = [{ name: 'cache', emptyDir: { sizeLimit: '2Mi' } }];
  subject.addPod(
    'web',
    spec([container('main', script, { volumeMounts: [{ name: 'cache', mountPath: '/cache' }] })], { volumes }),
  );
  await subject.untilPod('web', isReady);
  while (!(await subject.get('/containerLogs/default/web/main', 'admin')).body.includes('done'));
  await stop();
  await subject.start(); // checks for eviction on startup
  const evicted = await subject.untilPod('web', ({ status }) => status?.phase === 'Failed');
  assert.deepEqual(
    [evicted.status?.reason, evicted.status?.message],
    ['Evicted', 'Usage of EmptyDir volume "cache" exceeds the limit "2Mi". '],
  );
  const isDisrupted = evicted.status?.conditions?.some(({ type }) => type === 'DisruptionTarget');
  assert.equal(isDisrupted, false, 'controllers would forgive it');
});

test('a pod whose unmount fails still completes, but is deleted from the API only after the unmount', {
  timeout,
}, async (t) => {
  const subject = await testNode(t);
  const { rootDir } = subject;
  const name = 'folders.example.com';
  const driver = new FolderDriver({ name, nodeId: 'n', rootDir, dataDir: join(rootDir, 'data') });
  t.after(() => driver.stop());
  await driver.start();
  const modes = { attachRequired: false, volumeLifecycleModes: ['Ephemeral'] };
  subject.api.storage.put(kinds.csiDrivers, { apiVersion: '', kind: '', metadata: { name }, spec: modes } as CSIDriver);
  driver.failures.set('unpublish', new GrpcError('Internal', 'target is busy'));
  await nodeWithRange(subject);
  const volumes = [{ name: 'v', csi: { driver: name } }];
  const main = { ...container('main', 'true'), volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  subject.addPod('short', spec([main], { restartPolicy: 'Never', volumes }));
  const pod = await subject.untilPod('short', ({ status }) => status?.phase === 'Succeeded');
  requestDeletion(subject, pod, 0);
  const tries = () => driver.calls.filter(({ method }) => method === 'unpublish').length;
  const before = tries();
  await until(() => tries() > before + 1);
  assert.notEqual(subject.pod('short'), undefined);
  await until(() =>
    /"FailedUnmount".*target is busy/.test(
      JSON.stringify(subject.api.storage.list(kinds.events, 'default'), ['reason', 'message']),
    ),
  );
  driver.failures.clear();
  await until(() => subject.pod('short') === undefined);
});
