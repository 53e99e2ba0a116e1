import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { type ConfigMap, resourceTypes } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { createOnce } from './create-once.js';

const timeout = { code: 504, reason: 'Timeout' };
const unavailable = { code: 503, reason: 'ServiceUnavailable' };
const forbidden = { code: 403, reason: 'Forbidden' };
const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'web-uid', controller: true };
const object: ConfigMap = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'once', namespace: 'default', ownerReferences: [owner] },
};

let cluster: FakeCluster;
beforeEach(async () => {
  cluster = await FakeCluster.start();
});
afterEach(() => cluster.stop());

const configMaps = () => cluster.client().resource(resourceTypes.configMaps);

/** @param faults what happens to each request in turn; later ones succeed */
function create(...faults: readonly ReturnType<FakeCluster['fault']>[]) {
  const left = [...faults];
  cluster.fault = () => left.shift();
  return createOnce(configMaps(), object, new AbortController().signal);
}

test('a create that timed out but was committed returns the stored object', async () => {
  const stored = await configMaps().create(object);
  assert.equal((await create(timeout))?.metadata.uid, stored.metadata.uid);
});

test('after an unknown outcome, a create is retried on ServiceUnavailable', async () => {
  const created = await create('lose', unavailable, undefined, unavailable);
  assert.equal(created?.metadata.uid, (await configMaps().get('once', { namespace: 'default' })).metadata.uid);
});

test('a definite failure is thrown', async () => {
  await assert.rejects(create(unavailable), unavailable);
  await assert.rejects(create(timeout, forbidden), forbidden);
});
