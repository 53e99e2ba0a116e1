import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resourceTypes } from '@flotilla/api';
import { FakeCluster } from '@flotilla/client/testing';
import { applyObject } from '../addons/manifests.js';
import { applyTarget } from './apply-target.js';

const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default' } };

test('two commands that apply a new object at once both succeed', async (t) => {
  const api = await FakeCluster.start();
  t.after(() => api.stop());
  const target = { type: resourceTypes.configMaps, ...object.metadata, object, source: 'a.yaml' };
  const applied = await Promise.all([api.client(), api.client()].map((client) => applyTarget(client, target)));
  assert.deepEqual(applied.map(({ outcome }) => outcome).sort(), ['created', 'unchanged']);
});

test("two commands that store one of Flotilla's new objects at once both succeed", async (t) => {
  const api = await FakeCluster.start();
  t.after(() => api.stop());
  const outcomes = await Promise.all([api.client(), api.client()].map((client) => applyObject(client, object)));
  assert.deepEqual(outcomes.sort(), ['configured', 'created']);
});
