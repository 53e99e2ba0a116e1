import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { composeNames, kinds, type PodSpec, type Service } from '@flotilla/api';
import { defined } from '@flotilla/base';
import { until } from '@flotilla/testing';
import { eventOf, isReady, nodeName, requestDeletion } from '../testing/node-objects.ts';
import { scripted, spec, virtualNode } from '../testing/virtual-node.ts';

const labels = { app: 'web' };
const kubernetesTiming = { 'flotilla.local/timing': 'kubernetes' };
const unavailable = { code: 500, reason: 'InternalError' };
const probe = (command: string) => ({ exec: { command: [command] }, periodSeconds: 1, failureThreshold: 1 });

/** A ready pod behind the Service `web`. The test plays the endpoint controller. */
async function site(t: TestContext, podSpec: Partial<PodSpec> = {}, { hasTraffic = true } = {}) {
  const node = await virtualNode(t, { shutdownGracePeriod: '60s' }, { hasTraffic });
  const { storage } = node.api;
  const { clock } = node.api.client();
  const annotate = (annotations: Record<string, string>) =>
    storage.put(kinds.namespaces, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'kube-system', annotations },
      spec: {},
    });
  const putService = (name: string, fields: Service['spec'] = {}, namespace = 'default', annotations = {}) =>
    storage.put(kinds.services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace, annotations },
      spec: { selector: labels, ...fields },
    });
  const addPod = (name: string) => {
    const added = node.addPod(name, spec([scripted('main')], { terminationGracePeriodSeconds: 30, ...podSpec }));
    storage.put(kinds.pods, { ...added, metadata: { ...added.metadata, labels } });
    return node.untilPod(name, isReady);
  };
  annotate({});
  putService('web');
  const pod = await addPod('p');
  const putEndpoints = (name: string, uid = pod.metadata.uid ?? '', list = 'addresses') => {
    const subsets = list === 'none' ? [] : [{ [list]: [{ ip: '10.244.0.2', targetRef: { name: 'p', uid } }] }];
    storage.put(kinds.endpoints, { apiVersion: 'v1', kind: 'Endpoints', metadata: { name, namespace: 'default' }, subsets });
  };
  putEndpoints('web');
  const pass = (ms: number) => {
    let hasPassed = false;
    clock.after(ms, () => {
      hasPassed = true;
    });
    return until(() => hasPassed);
  };
  const stopsAtMs: number[] = [];
  const stopContainer = node.runtime.stopContainer.bind(node.runtime);
  node.runtime.stopContainer = (id, deadline) => {
    stopsAtMs.push(clock.monotonicMs());
    return stopContainer(id, deadline);
  };
  return {
    node,
    pod,
    clock,
    pass,
    annotate,
    addPod,
    putService,
    putEndpoints,
    delete: (graceSeconds = 30) => requestDeletion(node, pod, graceSeconds),
    withdrawAfter: (delayMs: number, name = 'web') => clock.after(delayMs, () => putEndpoints(name, 'another pod')),
    hasWarned: () =>
      storage.list(kinds.events).some(({ type, involvedObject }) => type === 'Warning' && involvedObject.kind === 'Pod'),
    /** The virtual seconds from `action` to the next SIGTERM, rounded. */
    async secondsToSigterm(action: () => unknown): Promise<number> {
      await pass(1_000); // The kubelet's caches catch up.
      stopsAtMs.length = 0;
      const startMs = clock.monotonicMs();
      await action();
      await until(() => stopsAtMs.length > 0);
      return Math.round((Math.min(...stopsAtMs) - startMs) / 1_000);
    },
  };
}

type Site = Awaited<ReturnType<typeof site>>;

function deleteAndWithdraw(web: Site, delayMs = 0): Promise<number> {
  return web.secondsToSigterm(() => {
    web.withdrawAfter(delayMs);
    web.delete();
  });
}

test('SIGTERM follows the withdrawal of the endpoint by 2 s, without a warning', async (t) => {
  const web = await site(t);
  assert.equal(await deleteAndWithdraw(web, 3_900), 6);
  await until(() => web.node.pod('p') === undefined);
  assert.equal(web.hasWarned(), false);
});

test('the last pod of a Compose service without a port stops right after its withdrawal', async (t) => {
  const seconds = async (name: string, isLast: boolean) => {
    const web = await site(t);
    web.putService('web', { ports: [{ name, port: 9 }] }, 'default', { [composeNames.allPortsAnnotation]: 'true' });
    return web.secondsToSigterm(() => {
      if (isLast) web.putEndpoints('web', undefined, 'none');
      else web.withdrawAfter(0);
      web.delete();
    });
  };
  const { noPortName } = composeNames;
  assert.deepEqual([await seconds(noPortName, true), await seconds(noPortName, false), await seconds('tcp-9', true)], [0, 2, 2]);
});

test('a pod waits for each of its Services, even a headless one that still lists it as not ready', async (t) => {
  const web = await site(t);
  web.putService('peers', { clusterIP: 'None' });
  web.putEndpoints('peers', web.pod.metadata.uid, 'notReadyAddresses');
  assert.equal(await deleteAndWithdraw(web), 10);
  assert.match((await eventOf(web.node, 'TrafficNotDrained')).message ?? '', /Service "peers"/);
});

test('a Service without Endpoints adds nothing to the wait', async (t) => {
  const web = await site(t);
  web.putService('new');
  assert.equal(await deleteAndWithdraw(web), 2);
});

test('Endpoints that cannot be read do not count as withdrawn', async (t) => {
  const web = await site(t);
  web.node.api.fault = (request) => (request.includes('/endpoints/') ? unavailable : undefined);
  assert.equal(await deleteAndWithdraw(web), 10);
});

for (const [graceSeconds, waitSeconds] of [
  [0, 0],
  [1, 0],
  [2, 0],
  [3, 1],
  [12, 4],
  [600, 10],
]) {
  test(`a grace period of ${graceSeconds} s limits the wait to ${waitSeconds} s`, async (t) => {
    const web = await site(t);
    assert.equal(await web.secondsToSigterm(() => web.delete(graceSeconds)), waitSeconds);
  });
}

test('the wait does not postpone SIGKILL', async (t) => {
  const web = await site(t, { containers: [scripted('main', { termMs: null })] });
  const startMs = web.clock.monotonicMs();
  web.delete(9);
  await until(() => web.node.running(web.pod).length === 0);
  assert.equal(Math.round((web.clock.monotonicMs() - startMs) / 1_000), 9);
});

test('a second deletion with a short grace period ends the wait', async (t) => {
  const web = await site(t);
  const seconds = await web.secondsToSigterm(() => {
    web.delete();
    web.clock.after(3_000, () => web.delete(1));
  });
  assert.equal(seconds, 3);
});

for (const [seconds, totalSeconds] of [
  [1, 2],
  [5, 5],
] as const) {
  test(`a preStop hook of ${seconds} s counts towards the wait`, async (t) => {
    const web = await site(t, { containers: [scripted('main', {}, { lifecycle: { preStop: { sleep: { seconds } } } })] });
    assert.equal(await deleteAndWithdraw(web), totalSeconds);
  });
}

test('all containers wait, and sidecars still stop last', async (t) => {
  const initContainers = [scripted('sidecar', {}, { restartPolicy: 'Always' })];
  const web = await site(t, { initContainers, containers: [scripted('a'), scripted('b', { termMs: 1_000 })] });
  assert.equal(await deleteAndWithdraw(web), 2);
  await until(() => web.node.pod('p') === undefined);
  assert.deepEqual(web.node.runtime.history.slice(-3), ['exit b', 'SIGTERM sidecar', 'exit sidecar']);
});

test('a kubelet that exits during the wait sends no SIGTERM, and the next one waits', async (t) => {
  const web = await site(t);
  const seconds = await web.secondsToSigterm(async () => {
    web.delete();
    web.withdrawAfter(6_000);
    await web.pass(1_000);
    await web.node.restart();
  });
  assert.ok(seconds >= 8, `SIGTERM came after ${seconds} s`);
  assert.equal(web.hasWarned(), false);
});

const reasonsNotToWait: Record<string, (web: Site) => unknown> = {
  'only a Service of another namespace matches it': (web) => {
    web.putService('web', { selector: { app: 'other' } });
    web.putService('web', {}, 'other');
  },
  'the Service has no selector': (web) => web.putService('web', { selector: {} }),
  'the Service is an ExternalName': (web) => web.putService('web', { type: 'ExternalName' }),
  'the Service publishes pods that are not ready': (web) => web.putService('web', { publishNotReadyAddresses: true }),
  "the cluster keeps Kubernetes' timing": (web) => web.annotate(kubernetesTiming),
  'the API server forbids reading the setting': ({ node }) => {
    node.api.fault = (request) => (request.endsWith('/kube-system') ? { code: 403, reason: 'Forbidden' } : undefined);
  },
  'it is not ready': ({ node, pod }) => {
    node.runtime.unready.add(defined(node.running(pod)[0], 'the container runs'));
    return node.untilPod('p', (current) => !isReady(current));
  },
};

for (const [reason, arrange] of Object.entries(reasonsNotToWait)) {
  test(`a deleted pod does not wait if ${reason}`, async (t) => {
    const web = await site(t, { containers: [scripted('main', {}, { readinessProbe: probe('ready') })] });
    await arrange(web);
    assert.equal(await web.secondsToSigterm(web.delete), 0);
  });
}

test('a deleted pod does not wait on a simulated node without traffic', async (t) => {
  const web = await site(t, {}, { hasTraffic: false });
  assert.equal(await web.secondsToSigterm(web.delete), 0);
});

test('a changed setting applies to the next deletion, and stays in force while it cannot be read', async (t) => {
  const web = await site(t);
  const [second, third] = [await web.addPod('second'), await web.addPod('third')];
  web.annotate(kubernetesTiming);
  assert.equal(await web.secondsToSigterm(web.delete), 0);
  web.annotate({});
  assert.equal(await web.secondsToSigterm(() => requestDeletion(web.node, second, 30)), 2);
  web.node.api.fault = (request) => (request.endsWith('/kube-system') ? unavailable : undefined);
  assert.equal(await web.secondsToSigterm(() => requestDeletion(web.node, third, 30)), 2);
});

test('a container that fails its liveness probe does not wait', async (t) => {
  const { node, pod, secondsToSigterm } = await site(t, {
    containers: [scripted('main', {}, { livenessProbe: probe('healthy') })],
  });
  const seconds = await secondsToSigterm(() => node.runtime.unhealthy.add(defined(node.running(pod)[0], 'the container runs')));
  assert.ok(seconds <= 1, `SIGTERM came after ${seconds} s`);
});

/** Lists ready endpoints of the Service `web` on these nodes. */
function serveFrom({ node }: Site, ...nodes: readonly string[]): void {
  const subsets = [{ addresses: nodes.map((name, index) => ({ ip: `10.244.${index}.2`, nodeName: name })) }];
  const metadata = { name: 'web', namespace: 'default' };
  node.api.storage.put(kinds.endpoints, { apiVersion: 'v1', kind: 'Endpoints', metadata, subsets });
}

test('at shutdown, a pod becomes unready, and gets SIGTERM 2 s after it has left its Service', async (t) => {
  const web = await site(t);
  serveFrom(web, nodeName, 'other');
  const seconds = await web.secondsToSigterm(async () => {
    web.node.shutDown();
    web.clock.after(2_900, () => serveFrom(web, 'other'));
    await web.node.untilPod('p', (pod) => !isReady(pod));
    assert.equal(web.node.running(web.pod).length, 1);
  });
  assert.equal(seconds, 5);
});

test('at shutdown, a pod returns to a Service that the other nodes have left too', async (t) => {
  const web = await site(t, { containers: [scripted('main', { termMs: null })] });
  serveFrom(web, nodeName, 'other');
  web.node.shutDown();
  await web.node.untilPod('p', (pod) => !isReady(pod));
  serveFrom(web);
  await web.node.untilPod('p', isReady);
  assert.equal(web.node.running(web.pod).length, 1);
});

const shutdownWaits: readonly (readonly [reason: string, seconds: number, arrange: (web: Site) => unknown])[] = [
  ['no other node serves its Service', 0, (web) => serveFrom(web, nodeName)],
  ['no Service selects it', 0, (web) => web.putService('web', { selector: { app: 'other' } })],
  ["the cluster keeps Kubernetes' timing", 0, (web) => web.annotate(kubernetesTiming)],
  ['the API is down', 5, ({ node }) => Object.assign(node.api, { fault: () => unavailable })],
  ['it stays an endpoint of one of its Services', 10, (web) => web.putService('without-endpoints')],
];

for (const [reason, seconds, arrange] of shutdownWaits) {
  test(`at shutdown, a pod waits ${seconds} s if ${reason}`, async (t) => {
    const web = await site(t);
    serveFrom(web, nodeName, 'other');
    arrange(web);
    assert.equal(await web.secondsToSigterm(web.node.shutDown), seconds);
  });
}
