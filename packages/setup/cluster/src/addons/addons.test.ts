// @test tier=all bundle

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type EndpointSlice, gatewaySource, invalid, type ResourceType, resourceTypes, statusErrors } from '@flotilla/api';
import { ManualClock, silentLogger } from '@flotilla/base';
import { FakeCluster } from '@flotilla/client/testing';
import { until } from '@flotilla/testing';
import { addonNames } from '../topology/addon-names.ts';
import { namespaceCluster } from '../topology/cluster.ts';
import { kubeconfigNames } from '../topology/credential-names.ts';
import { applyAddons, applyAddonsWithRetry, createOrReplace, upgradedKinds } from './addons.ts';

const cluster = namespaceCluster({
  controlPlanes: 3,
  nodes: 1,
  apiPort: 6443,
  outsideCidr: '127.10.0.0/15',
  clusterCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
});

async function start(t: TestContext) {
  const api = await FakeCluster.start();
  const pki = mkdtempSync(join(tmpdir(), 'flotilla-addons-'));
  t.after(async () => {
    await api.stop();
    rmSync(pki, { recursive: true });
  });
  writeFileSync(join(pki, 'ca.crt'), 'CA');
  return { client: api.client(), pki };
}

/** An EndpointSlice as the add-on manager leaves it. */
function slice(name: string): EndpointSlice {
  const endpoints = [{ addresses: ['192.0.2.1'], conditions: { ready: false } }];
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, namespace: 'kube-system' },
    addressType: 'IPv4',
    endpoints,
  };
}

test("applying the add-ons updates their endpoints' ports, and keeps the addresses and readiness", async (t) => {
  const { client, pki } = await start(t);
  await createOrReplace(client, slice('kube-dns'));
  await applyAddons(client, cluster, pki, ['EndpointSlice']);
  const { metadata, subsets } = await client.resource(resourceTypes.endpoints).get('kube-dns', { namespace: 'kube-system' });
  assert.equal(metadata.labels?.['endpointslice.kubernetes.io/skip-mirror'], 'true');
  assert.deepEqual(subsets?.[0]?.notReadyAddresses, [{ ip: '192.0.2.1' }]);
  assert.deepEqual(
    subsets?.[0]?.ports?.map(({ port, protocol }) => `${port}/${protocol}`),
    ['53/UDP', '53/TCP', '9153/TCP'],
  );
});

test("disabling add-ons deletes their objects, except those that a user's replacement has taken over", async (t) => {
  const { client, pki } = await start(t);
  const { services, endpointSlices, apiServices, storageClasses, ingressClasses } = resourceTypes;
  const existing = async () => {
    const types = [services, endpointSlices, apiServices, storageClasses, ingressClasses] as unknown as readonly ResourceType[];
    const lists = await Promise.all(types.map((type) => client.resource(type).list()));
    return lists.flatMap(({ items }) => items.map(({ kind, metadata }) => `${kind}/${metadata.name}`));
  };
  await applyAddons(client, cluster, pki);
  for (const name of ['kube-dns', 'gateway', 'metrics-server']) await createOrReplace(client, slice(name));
  const selector = { 'k8s-app': 'kube-dns' };
  await client.resource(services).patch('kube-dns', { spec: { selector } }, { namespace: 'kube-system', type: 'merge' });
  const service = { namespace: 'monitoring', name: 'adapter' };
  await client.resource(apiServices).patch('v1beta1.metrics.k8s.io', { spec: { service } }, { type: 'merge' });

  await applyAddons(client, cluster, pki);
  await applyAddons(client, { ...cluster, disabledAddons: addonNames }, pki);
  // If it were created again, running sites would see another address.
  await client.resource(resourceTypes.configMaps).get(gatewaySource.since.name, { namespace: 'kube-system' });
  assert.deepEqual(await existing(), ['Service/kube-dns', 'APIService/v1beta1.metrics.k8s.io']);
  assert.equal((await client.resource(apiServices).get('v1beta1.metrics.k8s.io')).spec.service?.name, 'adapter');
});

test('an unavailable or incomplete API is reported only after the startup period, however many attempts have failed', async (t) => {
  const { pki } = await start(t);
  let status = 503;
  const api = createServer((_, response) => response.writeHead(status).end()).listen(0, '127.0.0.1');
  t.after(() => api.close());
  await once(api, 'listening');
  const kubeconfig = {
    'current-context': 'a',
    contexts: [{ name: 'a', context: { cluster: 'a' } }],
    clusters: [{ name: 'a', cluster: { server: `http://127.0.0.1:${(api.address() as AddressInfo).port}` } }],
  };
  writeFileSync(join(pki, kubeconfigNames.admin), JSON.stringify(kubeconfig));
  const clock = new ManualClock();
  const warn = t.mock.fn();
  void applyAddonsWithRetry(cluster, pki, { ...silentLogger, warn }, clock);
  const attemptAfter = (delayMs: number) => {
    clock.advance(delayMs);
    return until(() => clock.pending > 0);
  };
  for (let attempts = 0; attempts < 20; attempts++) await attemptAfter(5_000);
  status = 404;
  await attemptAfter(5_000);
  assert.equal(warn.mock.callCount(), 0);
  await attemptAfter(500_000);
  assert.equal(warn.mock.callCount(), 1);
});

test('an allocated cluster IP is an error only if another Service has it, not if another host created the same Service first', async (t) => {
  const { client } = await start(t);
  const services = client.resource(resourceTypes.services);
  const service = (name: string, port: number) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'kube-system', name },
    spec: { clusterIP: '10.96.0.10', ports: [{ port }] },
  });
  const create = services.create.bind(services);
  let winner = '';
  t.mock.method(Object.getPrototypeOf(services), 'create', async () => {
    await create(service(winner, 1));
    const cause = invalid('spec.clusterIPs', ['10.96.0.10'], 'provided IP is already allocated');
    throw statusErrors.invalid({ group: '', kind: 'Service' }, 'kube-dns', [cause]);
  });
  winner = 'other';
  await assert.rejects(createOrReplace(client, service('kube-dns', 53)), /already allocated/);
  winner = 'kube-dns';
  await createOrReplace(client, service('kube-dns', 53));
  assert.equal((await services.get('kube-dns', { namespace: 'kube-system' })).spec.ports?.[0]?.port, 53);
});

test('applying the add-ons again keeps the hostname claims that the gateways recorded', async (t) => {
  const { client, pki } = await start(t);
  const configMaps = client.resource(resourceTypes.configMaps);
  await applyAddons(client, cluster, pki);
  await configMaps.patch('flotilla-gateway-claims', { data: { a: 'b' } }, { namespace: 'kube-system' });
  await applyAddons(client, cluster, pki);
  assert.deepEqual((await configMaps.get('flotilla-gateway-claims', { namespace: 'kube-system' })).data, { a: 'b' });
});

test("applying the add-ons again keeps the gateway's LoadBalancer only in a cluster with an address pool", async (t) => {
  const { client, pki } = await start(t);
  const services = client.resource(resourceTypes.services);
  const typeAfterApplying = async (hasCloudController: boolean) => {
    await applyAddons(client, { ...cluster, hasCloudController }, pki);
    return (await services.get('gateway', { namespace: 'kube-system' })).spec.type;
  };
  assert.equal(await typeAfterApplying(true), 'NodePort');
  await services.patch('gateway', { spec: { type: 'LoadBalancer' } }, { namespace: 'kube-system' });
  assert.equal(await typeAfterApplying(true), 'LoadBalancer');
  assert.equal(await typeAfterApplying(false), 'NodePort');
});

test("applying the add-ons again keeps the gateway's external IPs, and reverts other changes", async (t) => {
  const { client, pki } = await start(t);
  const services = client.resource(resourceTypes.services);
  await applyAddons(client, cluster, pki);
  await services.patch('gateway', { spec: { externalIPs: ['10.0.0.10'], type: 'LoadBalancer' } }, { namespace: 'kube-system' });
  await applyAddons(client, cluster, pki);
  const { spec } = await services.get('gateway', { namespace: 'kube-system' });
  assert.deepEqual([spec.externalIPs, spec.type], [['10.0.0.10'], 'NodePort']);
});

test("an upgrade gives the gateways' Role the ConfigMaps of the new release", async (t) => {
  const { client, pki } = await start(t);
  const roles = client.resource(resourceTypes.roles);
  const metadata = { name: 'flotilla:gateway-settings', namespace: 'kube-system' };
  await roles.create({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', metadata, rules: [] });
  await applyAddons(client, cluster, pki, upgradedKinds);
  const { rules } = await roles.get(metadata.name, { namespace: metadata.namespace });
  assert.ok(rules?.some(({ resourceNames }) => resourceNames?.includes('flotilla-hostnames')));
});

test('only a Compose cluster says where its ports are published', async (t) => {
  const { client, pki } = await start(t);
  const announced = async () => (await client.resource(resourceTypes.configMaps).list({ namespace: 'kube-public' })).items;
  await applyAddons(client, cluster, pki, ['ConfigMap']);
  assert.deepEqual(await announced(), []);
  await applyAddons(client, { ...cluster, compose: {} }, pki, ['ConfigMap']);
  assert.deepEqual((await announced())[0]?.data, { publishedAddress: '127.0.0.1' });
});
