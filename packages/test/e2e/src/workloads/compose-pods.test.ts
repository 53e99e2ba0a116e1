// @test tier=all cluster=small process=one-node

import assert from 'node:assert/strict';
import { type ComposePod, composeNames } from '@flotilla/api';
import { eventually, fileRequires } from '@flotilla/testing';
import type { TestCluster } from '../harness/cluster.ts';
import { sharedCluster, useSharedCluster } from '../harness/shared-cluster.ts';
import { indexPage, toolsImage } from '../harness/tools-image.ts';
import { whyIsRight } from '../harness/why-rule.ts';

const { after, before, test } = fileRequires(sharedCluster);
const argument = `${composeNames.argumentPrefix}0`;

let cluster: TestCluster;
const kubectl = (...args: string[]) => cluster.kubectl(args);
const inPod = async (script: string) => (await kubectl('exec', 'db', '--', 'sh', '-c', script)).trim();
const create = (...items: object[]) =>
  cluster.kubectl(['create', '-f', '-'], { stdin: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
const object = (kind: string, rest: object, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'db', ...metadata },
  ...rest,
});

/** It serves its volume on a port that nothing declares, and is not ready until the test says so. */
function dbPod(): object {
  const labels = { [composeNames.serviceLabel]: 'db' };
  const compose: ComposePod = { user: '70:71', groups: ['72'], fill: ['/www'], names: ['own_name'], stopSignal: 'SIGKILL' };
  const container = {
    name: 'c',
    image: toolsImage,
    command: ['httpd', '-f', '-p', `$(${argument})`, '-h', '/www'],
    envFrom: [{ secretRef: { name: 'db' } }],
    readinessProbe: { exec: { command: ['test', '-e', `/dev/shm/$(${argument})`] }, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: '/www', readOnly: true }],
  };
  const spec = {
    nodeSelector: { [composeNames.nodeLabel]: 'true' },
    enableServiceLinks: false,
    containers: [container],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'db' } }],
  };
  return object('Pod', { spec }, { labels, annotations: { [composeNames.podAnnotation]: JSON.stringify(compose) } });
}

before(async () => {
  cluster = await useSharedCluster('one node', 'compose-pods');
  const annotations = { [composeNames.allPortsAnnotation]: 'true', [composeNames.aliasesAnnotation]: 'my_db,db.internal' };
  await create(
    object('Secret', { stringData: { [argument]: '8123', COLOR: 'blue' } }),
    object('PersistentVolumeClaim', { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } } }),
    object(
      'Service',
      { spec: { selector: { [composeNames.serviceLabel]: 'db' }, ports: [{ name: 'none', port: 9 }] } },
      { annotations },
    ),
  );
  await eventually('the pod is accepted', () => create(dbPod()));
  await eventually('the pod runs', () => inPod('true'), 120_000);
});
after(() => cluster?.wipe());

test("an unready pod serves the image's files from its claim, under each name and on an undeclared port", async () => {
  for (const name of ['db', 'my_db', 'db.internal', 'own_name'])
    await eventually(`${name} answers`, async () =>
      assert.equal(await inPod(`timeout 3 wget -qO- http://${name}:8123/`), indexPage),
    );
});

test("Docker's DNS address resolves names, aliases and full names", async () => {
  const address = await kubectl('get', 'service/db', '-o=jsonpath={.spec.clusterIP}');
  for (const name of ['db.', 'db.internal.'])
    assert.ok((await inPod(`nslookup -type=a ${name} 127.0.0.11`)).includes(`Address: ${address}`), name);
  assert.match(await inPod('nslookup -type=a kubernetes.default.svc.cluster.local. 127.0.0.11'), /^Address: [\d.]+$/m);
});

test('the container has its user and groups, and only its own variables', async () => {
  assert.equal(await inPod('echo $(id -u) $(id -G) $(env | grep -E "COLOR|KUBERNETES|FLOTILLA_ARG")'), '70 71 72 COLOR=blue');
});

test('a NetworkPolicy applies to an undeclared port', async () => {
  const container = { name: 'c', image: toolsImage, command: ['sleep', '600'] };
  await create(object('Pod', { spec: { terminationGracePeriodSeconds: 1, containers: [container] } }, { name: 'client' }));
  const ask = () => kubectl('exec', 'client', '--', 'sh', '-c', 'timeout 2 wget -qO- http://my_db:8123/ || echo blocked');
  await eventually('the client is served', async () => assert.equal((await ask()).trim(), indexPage), 120_000);

  const spec = { podSelector: {}, ingress: [{ ports: [{ port: 9 }] }] };
  await create(object('NetworkPolicy', { apiVersion: 'networking.k8s.io/v1', spec }));
  await eventually('the client is blocked', async () => assert.match(await ask(), /blocked/));
});

test('the kubelet labels a Node that exists without the label', async () => {
  await kubectl('label', 'node/node-1', `${composeNames.nodeLabel}-`);
  await eventually('the label is back', async () =>
    assert.match(await kubectl('get', 'nodes', '-l', composeNames.nodeLabel), /node-1/),
  );
});

test('a probe gets the hidden argument, and why finds no problem', async () => {
  await inPod('touch /dev/shm/8123');
  await kubectl('wait', '--for=condition=Ready', 'pod/db', '--timeout=120s');
  await whyIsRight(cluster);
});
