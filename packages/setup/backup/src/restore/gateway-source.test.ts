import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewaySource, type Persisted } from '@flotilla/api';
import { recordingReporter, shopObject } from '../testing/fixtures.ts';
import { copyOf } from './copy/objects.ts';
import { tellsGatewaySource, withSavedGatewaySource } from './gateway-source.ts';

const { annotation, since } = gatewaySource;
const service = (name: string, creationTimestamp: string, annotations = {}) =>
  shopObject('v1/Service', name, { metadata: { creationTimestamp, annotations } });
const objects = [
  service('old', '2026'),
  service('released', '2026', { [annotation]: 'private' }),
  service('new', '2028'),
  service('db', '2026'),
  shopObject('networking.k8s.io/v1/Ingress', 'web', {
    spec: { rules: [{ http: { paths: [{ backend: { service: { name: 'old' } } }] } }] },
  }),
  shopObject('gateway.networking.k8s.io/v1/HTTPRoute', 'web', {
    spec: { rules: [{ backendRefs: [{ name: 'new' }, { name: 'released' }] }] },
  }),
];
const gateway = shopObject('v1/Service', 'gateway', { metadata: { namespace: 'kube-system' } });
const upgrade = shopObject('v1/ConfigMap', since.name, { metadata: { namespace: 'kube-system', creationTimestamp: '2027' } });

test("a restored site sees the gateway's address that it saw before", () => {
  const keepingOld = (...system: readonly Persisted[]) =>
    withSavedGatewaySource(objects, [...objects, ...system].filter(tellsGatewaySource), recordingReporter().reporter)
      .filter(({ metadata }) => metadata.annotations?.[annotation] === 'node')
      .map(({ metadata }) => metadata.name);
  assert.deepEqual(keepingOld(gateway), ['old', 'new'], 'from a backup of 0.10');
  assert.deepEqual(keepingOld(gateway, upgrade), ['old']);
  assert.deepEqual(keepingOld(), [], 'from a cluster without a gateway');
});

test('a copy keeps that address', () => {
  const saved = { ...service('old', '2026', { [annotation]: 'node' }), spec: {} };
  const copy = copyOf(saved, { original: 'shop', copy: 'staging' }, new Set(), assert.fail);
  assert.equal(copy.metadata.annotations?.[annotation], 'node');
});
