// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  encodeTraffic,
  gatewayControllerName,
  isReady,
  type ObjectMeta,
  releaseRecordLabel,
  resourceTypes,
  siteTraffic,
} from '@flotilla/api';
import { eventually, fileRequires } from '@flotilla/testing';
import { chromium, SimulatedVisitor } from '../harness/simulated-dashboard.ts';

const { test } = fileRequires(chromium);

/** Longer than the time within which `why` takes two writes for one change. */
const separationMs = 3_100;
const labels = { app: 'web' };
const secondsAgo = (seconds: number) => new Date(Date.now() - seconds * 1_000).toISOString().replace(/\.\d+/, '');
const member = ({ namespace }: SimulatedVisitor) => ({
  name: 'web',
  annotations: { 'flotilla.local/application': `${namespace}/shop` },
});

/** @param selector without one, the Service has an endpoint outside of the cluster */
function createSite(user: SimulatedVisitor, selector?: object): Promise<void> {
  const metadata = member(user);
  const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    endpoints: [{ addresses: ['192.0.2.1'] }],
  };
  return user.apply(
    { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: { ingressClassName: user.namespace, defaultBackend } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector, ports: [{ port: 80 }] } },
    ...(selector === undefined ? [slice] : []),
  );
}

/** Writes what a gateway would: periods in which 25 of 50 requests have failed, beginning so many seconds from now. */
async function reportErrors(
  user: SimulatedVisitor,
  offsets: readonly number[],
  failingAddresses: readonly string[],
): Promise<void> {
  const { namespace, dashboard } = user;
  const { uid } = (await dashboard.client.resource(resourceTypes.ingresses).get('web', { namespace })).metadata;
  const now = Math.floor(Date.now() / 1_000);
  const periods = offsets.map((offset) => ({ start: now + offset, requests: 50, errors: 25, strayErrors: 0, latencies: [50] }));
  await user.apply({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'traffic', annotations: { [siteTraffic.annotation]: encodeTraffic({ periods, failingAddresses }) } },
    involvedObject: { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', namespace, name: 'web', uid },
    reason: siteTraffic.reason,
    type: 'Normal',
  });
}

/** @returns the address of the Deployment's only pod, once that runs this image */
function awaitPod({ dashboard, namespace }: SimulatedVisitor, image: string): Promise<string> {
  return eventually(`${image} is rolled out`, async () => {
    const { items } = await dashboard.client.resource(resourceTypes.pods).list({ namespace });
    const pods = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    assert.deepEqual(
      pods.map((pod) => [pod.spec.containers[0]?.image, isReady(pod)]),
      [[image, true]],
    );
    return pods[0]?.status?.podIP ?? '';
  });
}

async function becomeViewer(user: SimulatedVisitor): Promise<void> {
  const { namespace, dashboard, page } = user;
  const metadata = { name: 'viewer' };
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' };
  const subjects = [{ kind: 'ServiceAccount', name: 'viewer', namespace }];
  await user.apply(
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding', metadata, roleRef, subjects },
  );
  const { status } = await dashboard.client.request<{ readonly status: { readonly token: string } }>({
    method: 'POST',
    path: `/api/v1/namespaces/${namespace}/serviceaccounts/viewer/token`,
    body: { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} },
  });
  await page.evaluate(`localStorage.setItem('flotilla-token', ${JSON.stringify(status.token)})`);
}

/** A Node whose status stays as the test writes it, and on which nothing is scheduled. */
async function createNode(user: SimulatedVisitor, name: string, ...conditions: readonly object[]): Promise<AsyncDisposable> {
  const times = { lastHeartbeatTime: secondsAgo(0), lastTransitionTime: secondsAgo(3_600) };
  const all = [{ type: 'Ready', status: 'True' }, ...conditions].map((condition) => ({ ...times, ...condition }));
  const spec = { taints: [{ key: 'test', effect: 'NoSchedule' }] };
  return create(user, '/api/v1/nodes', { metadata: { name }, spec, status: { conditions: all } });
}

/** Creates an object that other tests would see, and so deletes it afterwards. */
async function create(
  { dashboard }: SimulatedVisitor,
  path: string,
  body: { readonly metadata: ObjectMeta } & Record<string, unknown>,
): Promise<AsyncDisposable> {
  await dashboard.client.request({ method: 'POST', path, body });
  const remove = async () => void (await dashboard.client.request({ method: 'DELETE', path: `${path}/${body.metadata.name}` }));
  return { [Symbol.asyncDispose]: remove };
}

test('a restored revision is blamed with its time, and not the good release before it', async () => {
  const user = await SimulatedVisitor.signedIn('blame');
  await createSite(user, labels);
  for (const image of ['broken', 'good']) {
    const containers = [{ name: 'web', image, ports: [{ containerPort: 80 }], readinessProbe: { tcpSocket: { port: 80 } } }];
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
    await user.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: member(user), spec });
    await awaitPod(user, image);
  }
  const record = { name: 'flotilla-release.shop.4', labels: { [releaseRecordLabel]: 'shop' } };
  await user.apply({ apiVersion: 'v1', kind: 'Secret', metadata: record });

  await Promise.all([user.open('/object/apps/v1/deployments/blame/web?tab=revisions'), sleep(separationMs)]);
  const restoredMs = Date.parse(secondsAgo(0));
  await user.page.getByRole('article', { name: 'Revision 1' }).getByRole('button', { name: 'Restore' }).click();
  await reportErrors(user, [0, 20, 40], [await awaitPod(user, 'broken')]);

  const assertBlame = async () => {
    await user.open('/applications/blame/shop');
    const card = user.page.getByRole('article').filter({ hasText: 'since revision 3 of Deployment web' });
    const time = /revision 3 of Deployment web, at (.*) UTC/.exec(await card.innerText())?.[1];
    assert.ok(Date.parse(`${time}Z`) >= restoredMs, time);
  };
  await assertBlame();
  await becomeViewer(user);
  await assertBlame();
  await user.sees('The releases are hidden');
  await user.leave();
});

test("an application's page warns of the last requests, eight minutes after they failed", async () => {
  const user = await SimulatedVisitor.signedIn('quiet');
  await createSite(user);
  await reportErrors(user, [-480], ['192.0.2.1']);
  await user.open('/applications/quiet/shop');
  await user.sees('Ingress web answered 50 % of its last requests with a server error');
  assert.equal(await user.page.getByText('No problems found').count(), 0);
  await user.leave();
});

test("a stopped gateway is the cause on an Ingress's page, and the overview names the site", async () => {
  const user = await SimulatedVisitor.signedIn('unserved');
  await using _class = await create(user, '/apis/networking.k8s.io/v1/ingressclasses', {
    metadata: { name: user.namespace },
    spec: { controller: gatewayControllerName },
  });
  await createSite(user);
  await using _node = await createNode(user, 'edge', { type: 'ProcessProblem', status: 'True', message: 'gateway-1 is stopped' });
  await using _service = await create(user, '/api/v1/namespaces/kube-system/services', {
    metadata: { name: 'gateway' },
    spec: { ports: [{ port: 80 }] },
  });
  await using _slice = await create(user, '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices', {
    metadata: { name: 'gateway', labels: { 'kubernetes.io/service-name': 'gateway' } },
    addressType: 'IPv4',
    endpoints: [{ addresses: ['192.0.2.2'], nodeName: 'edge', conditions: { ready: false } }],
  });

  for (const path of ['/object/networking.k8s.io/v1/ingresses/unserved/web', '/']) {
    await user.open(path);
    const card = user.page.getByRole('article').filter({ hasText: 'On node edge, gateway-1 is stopped' }).last();
    assert.match(await card.innerText(), /Ingress \S+ → Service gateway → Node edge.*flotilla start gateway-1/s);
    assert.equal(await user.page.getByText('Patroni').count(), 0);
  }
  await user.leave();
});

test('the problem of a missing ConfigMap goes when it is created, before the kubelet has noticed', async () => {
  const user = await SimulatedVisitor.signedIn('repaired');
  await using _node = await createNode(user, 'slow');
  const containers = [{ name: 'web', image: 'web', envFrom: [{ configMapRef: { name: 'prices' } }] }];
  await user.apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } });
  await user.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { nodeName: 'slow', containers } });

  const pods = user.dashboard.client.resource(resourceTypes.pods);
  const state = { waiting: { reason: 'CreateContainerConfigError', message: 'configmap "prices" not found' } };
  const status = {
    phase: 'Pending',
    conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: secondsAgo(900) }],
    containerStatuses: [{ name: 'web', image: 'web', imageID: '', ready: false, restartCount: 0, state }],
  } as const;
  await pods.updateStatus({ ...(await pods.get('web', { namespace: 'repaired' })), status });

  await user.open('/');
  const problem = user.page.getByRole('heading', { name: 'ConfigMap "prices" does not exist' });
  await problem.waitFor();
  await user.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'prices' } });
  await problem.waitFor({ state: 'detached' });
  assert.doesNotMatch(await user.page.getByRole('region', { name: 'Problems' }).innerText(), /pod web|doctor/i);
  await user.leave();
});
