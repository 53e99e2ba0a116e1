// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { kinds } from '@flotilla/api';
import { eventually, fileRequires, isolatedNetwork } from '@flotilla/testing';
import { checkout, TestCluster } from '../harness/cluster.ts';
import { recentKubectl } from '../harness/requirements.ts';

const { after, before, test } = fileRequires(isolatedNetwork, recentKubectl);

const patienceMs = 120_000;
const noSpace = /database space exceeded/;
let cluster: TestCluster;

const kubectl = (line: string) => cluster.kubectl(line.split(' '), { timeoutMs: patienceMs });
const serves = () =>
  eventually('the site responds', () => kubectl('get --raw /api/v1/namespaces/default/services/hello:80/proxy/'), patienceMs);
const whyPrints = (pattern: RegExp) =>
  eventually(`why prints ${pattern}`, async () => assert.match((await cluster.flotilla('why')).stdout, pattern), patienceMs);

before(async () => {
  cluster = await TestCluster.start({ nodes: 1, controlPlanes: 1, componentArgs: ['store:--quota-backend-bytes=4194304'] });
  await cluster.kubectl(['apply', '-f', join(checkout, 'packages/examples/hello.yaml')]);
  await serves();
});

after(() => cluster?.wipe());

test('when objects fill the store, why names their kind and their writer', async () => {
  await kubectl('create namespace junk');
  const configMaps = (await cluster.client()).resource(kinds.configMaps);
  const metadata = { namespace: 'junk', generateName: 'junk-' };
  for (const bytes of [500_000, 50_000, 5_000, 0]) {
    const data = { text: 'x'.repeat(bytes) };
    await assert.rejects(async () => {
      for (let i = 0; i < 100; i++) await configMaps.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
    }, noSpace);
  }
  // This comes out of the reserve, and keeps the store full while pods are deleted.
  await kubectl(`-n kube-system create configmap ballast --from-literal=text=${'x'.repeat(100_000)}`);
  await whyPrints(/Objects fill the store.*Largest kinds: configmaps \dMi \(\dMi in namespace junk\).*Busiest.*admin/s);
});

test('a cluster with a full store restarts, replaces pods and serves', async () => {
  await cluster.flotilla('down');
  const { code, stderr } = await cluster.up();
  assert.equal(code, 0, stderr);
  await kubectl('delete pods --all');
  await serves();
  await whyPrints(/Largest kinds: configmaps/);
});

test('a cascading deletion works in a full store, and deleting a namespace makes room', async () => {
  await kubectl('delete deployment hello --cascade=foreground');
  await assert.rejects(kubectl('create configmap new'), noSpace);
  await kubectl('delete namespace junk');
  await kubectl('create configmap new');
});
