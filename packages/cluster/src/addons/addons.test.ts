import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Endpoints, resourceTypes } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { namespaceCluster } from '../topology/cluster.js';
import { addonsEverywhere, applyAddons } from './addons.js';

const cluster = namespaceCluster({
  controlPlanes: 3,
  nodes: 1,
  apiPort: 6443,
  outsideCidr: '127.10.0.0/15',
  clusterCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
});

test("the add-ons' Services have Endpoints that follow their hosts", async (t) => {
  const api = await FakeCluster.start();
  const pki = mkdtempSync(join(tmpdir(), 'flotilla-addons-'));
  t.after(async () => {
    await api.stop();
    rmSync(pki, { recursive: true });
  });
  writeFileSync(join(pki, 'ca.crt'), 'CA');
  const client = api.client();
  const endpoints = client.resource<Endpoints>(resourceTypes.endpoints);
  /** As `upgrade apply` does it. */
  const apply = (hosts: number) =>
    applyAddons(client, cluster, pki, addonsEverywhere(cluster.controlPlanes.slice(0, hosts)), ['EndpointSlice']);
  const targets = async (name: string): Promise<readonly string[]> => {
    const { metadata, subsets = [] } = await endpoints.get(name, { namespace: 'kube-system' });
    assert.equal(metadata.labels?.['endpointslice.kubernetes.io/skip-mirror'], 'true');
    return subsets.flatMap(({ addresses = [], ports = [] }) =>
      addresses.flatMap(({ ip }) => ports.map(({ name, port, protocol }) => `${name} ${ip}:${port}/${protocol}`)),
    );
  };

  await apply(1);
  assert.deepEqual(await targets('kube-dns'), [
    'dns 172.31.241.11:53/UDP',
    'dns-tcp 172.31.241.11:53/TCP',
    'metrics 172.31.241.11:9153/TCP',
  ]);
  await apply(2);
  assert.deepEqual(await targets('metrics-server'), ['https 172.31.241.11:4443/TCP', 'https 172.31.241.12:4443/TCP']);
  await apply(0);
  assert.deepEqual(await targets('gateway'), []);
});
