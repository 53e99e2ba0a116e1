import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeStorage } from '../../testing/fake-storage.ts';
import { makeNode, makePod } from '../../testing/objects.ts';
import { runFilter } from '../../testing/run-plugin.ts';
import { user, volumeOn, wants } from '../../testing/volumes.ts';
import { nodeVolumeLimits } from '../node-volume-limits/index.ts';
import { volumeRestrictions } from '../volume-restrictions/index.ts';
import { volumeZone } from '../volume-zone/index.ts';
import { volumeBinding } from './index.ts';

const nodes = [[makeNode('a')], [makeNode('b', { labels: { zone: 'east' } })]] as const;

function storageOf(): FakeStorage {
  const storage = new FakeStorage();
  storage.setClass('later', { volumeBindingMode: 'WaitForFirstConsumer', provisioner: 'kubernetes.io/no-provisioner' });
  storage.setClass('made', { volumeBindingMode: 'WaitForFirstConsumer' });
  storage.setClass('east', {
    volumeBindingMode: 'WaitForFirstConsumer',
    allowedTopologies: [{ matchLabelExpressions: [{ key: 'zone', values: ['east'] }] }],
  });
  storage.setClass('now', { volumeBindingMode: 'Immediate' });
  return storage;
}

test('a pod waits for its ephemeral volume claim, and rejects a claim that it does not own', () => {
  const storage = storageOf();
  const volumeClaimTemplate = { spec: wants('made') };
  const pod = makePod('p', { spec: { volumes: [{ name: 'own', ephemeral: { volumeClaimTemplate } }] } });
  const filter = () => runFilter(volumeBinding(storage, 1_000), pod, nodes)['a'];
  assert.equal(filter(), '!waiting for ephemeral volume controller to create the persistentvolumeclaim "p-own"');
  storage.setClaim('p-own', wants('made'));
  assert.equal(filter(), '!PVC default/p-own was not created for pod default/p (pod is not owner)');
});

test("the claim of a mounted file leaves a service's pods free until one has written to it", () => {
  const storage = storageOf();
  const plain = user('p', 'file');
  const annotations = { 'flotilla.local/compose-files': '{"archives":{"file":"file"}}' };
  const service = { ...plain, metadata: { ...plain.metadata, annotations } };
  const fitting = (pod: typeof plain, more: object = {}) => {
    storage.setClaim('file', wants('east'), { 'flotilla.local/mounted-file': './a', ...more });
    const results = Object.entries(runFilter(volumeBinding(storage, 1_000), pod, nodes));
    return results.flatMap(([name, result]) => (result === 'ok' ? name : [])).join();
  };
  assert.deepEqual([fitting(service), fitting(plain)], ['a,b', 'b']);
  assert.equal(fitting(service, { 'volume.kubernetes.io/selected-node': 'a' }), 'a');
  assert.equal(fitting(service, { 'flotilla.local/written-versions': 'v1' }), 'b');
});

test('a pod fits only on nodes where its volumes are reachable or can be provisioned', () => {
  const storage = storageOf();
  const filter = (...claims: string[]) => runFilter(volumeBinding(storage, 1_000), user('p', ...claims), nodes);
  const both = (reason: string) => ({ a: reason, b: reason });
  assert.deepEqual(filter(), both('ok'));
  assert.deepEqual(filter('missing'), both('!persistentvolumeclaim "missing" not found'));
  storage.setClaim('now', wants('now'));
  assert.deepEqual(filter('now'), both('!pod has unbound immediate PersistentVolumeClaims'));
  storage.setClaim('made', wants('made'));
  assert.deepEqual(filter('made'), both('ok'));
  storage.setClaim('east', wants('east'));
  const none = "!node(s) didn't find available persistent volumes to bind";
  assert.deepEqual(filter('east'), { a: none, b: 'ok' });
  storage.setClaim('later', wants('later'));
  assert.deepEqual(filter('later'), both(none));
  storage.setVolume('disk', volumeOn('b'));
  assert.deepEqual(filter('later'), { a: none, b: 'ok' });
  storage.setClaim('second', wants('later'));
  assert.deepEqual(filter('later', 'second'), both(none), 'one volume is not enough for two');
  storage.bind('later', 'disk');
  assert.deepEqual(filter('later'), { a: "!node(s) didn't match PersistentVolume's node affinity", b: 'ok' });
  assert.match(filter('later', 'east')['a'] ?? '', /node affinity.*available persistent volumes/, 'both conflicts are listed');
  storage.bind('second', 'gone');
  assert.deepEqual(filter('second'), both('!node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)'));
});

test('filters reject a ReadWriteOncePod claim in use and a volume in another zone', () => {
  const storage = storageOf();
  storage.setClaim('alone', { ...wants('now'), accessModes: ['ReadWriteOncePod'] });
  const taken = runFilter(volumeRestrictions(storage), user('p', 'alone'), [
    [makeNode('a')],
    [makeNode('b'), [user('q', 'alone')]],
  ]);
  const reason =
    'node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod';
  assert.deepEqual(taken, { a: reason, b: reason });
  assert.deepEqual(runFilter(volumeRestrictions(storage), user('p', 'alone'), [[makeNode('a'), [user('q', 'other')]]]), {
    a: 'ok',
  });

  const zone = (value: string) => ({ 'topology.kubernetes.io/zone': value });
  storage.setVolume('disk', volumeOn('b'), zone('east__north'));
  storage.setClaim('disk', wants('later'));
  storage.bind('disk', 'disk');
  const zones = [[makeNode('a', { labels: zone('west') })], [makeNode('b', { labels: zone('north') })], [makeNode('c')]] as const;
  const fits = runFilter(volumeZone(storage), user('p', 'disk'), zones);
  assert.deepEqual(fits, { a: '!node(s) had no available volume zone', b: 'ok', c: 'ok' });
});

test('a volume is provisioned only where CSIStorageCapacity reports enough space', () => {
  const storage = storageOf();
  storage.setClaim('made', wants('made'));
  storage.setRoom('test', 'made', 'a', '512Mi');
  storage.setRoom('test', 'made', 'b', '2Gi');
  const full = '!node(s) did not have enough free storage';
  assert.deepEqual(runFilter(volumeBinding(storage, 1_000), user('p', 'made'), nodes), { a: full, b: 'ok' });
});

test("enforces the CSI driver's volume limit per node", () => {
  const storage = storageOf();
  for (const name of ['one', 'two']) {
    storage.setVolume(name, { csi: { driver: 'test', volumeHandle: name } });
    storage.setClaim(name, wants('now'));
    storage.bind(name, name);
  }
  storage.setClaim('made', wants('made')); // an unbound claim that the same CSI driver will provision
  storage.setLimit('a', 'test', 1);
  const plugin = nodeVolumeLimits(storage);
  const filter = (claim: string) => runFilter(plugin, user('p', claim), [[makeNode('a'), [user('q', 'one')]], [makeNode('b')]]);
  const full = 'node(s) exceed max volume count';
  assert.deepEqual(filter('two'), { a: full, b: 'ok' });
  assert.deepEqual(filter('made'), { a: full, b: 'ok' });
  assert.deepEqual(filter('one'), { a: 'ok', b: 'ok' }, 'it is there already');
  assert.deepEqual(runFilter(plugin, makePod('p'), [[makeNode('a'), [user('q', 'one')]]]), { a: 'ok' });
});

test('an attached volume counts once towards the node’s volume limit, even if no pod uses it', () => {
  const storage = storageOf();
  for (const name of ['old', 'older', 'new']) {
    storage.setVolume(name, { csi: { driver: 'test', volumeHandle: name } });
    storage.setClaim(name, wants('now'));
    storage.bind(name, name);
  }
  storage.setLimit('a', 'test', 1);
  storage.attach('old', 'a');
  storage.attach('older', 'a');
  const filter = (claim: string) => runFilter(nodeVolumeLimits(storage), user('p', claim), nodes)['a'];
  assert.equal(filter('new'), 'node(s) exceed max volume count');
  assert.equal(filter('old'), 'ok');
});

test('a volume’s legacy zone label excludes nodes in other zones and nodes with only a region label', () => {
  const storage = storageOf();
  storage.setVolume('disk', {}, { 'failure-domain.beta.kubernetes.io/zone': 'east' });
  storage.setClaim('disk', wants('now'));
  storage.bind('disk', 'disk');
  const results = runFilter(volumeZone(storage), user('p', 'disk'), [
    [makeNode('east', { labels: { 'topology.kubernetes.io/zone': 'east' } })],
    [makeNode('west', { labels: { 'topology.kubernetes.io/zone': 'west' } })],
    [makeNode('region', { labels: { 'topology.kubernetes.io/region': 'one' } })],
  ]);
  const elsewhere = '!node(s) had no available volume zone';
  assert.deepEqual(results, { east: 'ok', west: elsewhere, region: elsewhere });
});

test('a claim with a pre-bound volume fits only where that volume is', () => {
  const storage = storageOf();
  storage.setClaim('data', wants('later'));
  storage.setVolume('free', volumeOn('a'));
  storage.setVolume('own', { ...volumeOn('b'), claimRef: { namespace: 'default', name: 'data' } });
  const results = runFilter(volumeBinding(storage, 1_000), user('p', 'data'), nodes);
  assert.deepEqual(results, { a: "!node(s) didn't find available persistent volumes to bind", b: 'ok' });
});

test('the legacy storage class annotation selects the binding mode and the provisioner', () => {
  const storage = storageOf();
  storage.setClaim('data', wants(''), { 'volume.beta.kubernetes.io/storage-class': 'east' });
  assert.equal(runFilter(volumeBinding(storage, 1_000), user('p', 'data'), nodes)['b'], 'ok');
});

test('an allowedTopologies term with an empty value does not match a node without the label', () => {
  const storage = storageOf();
  storage.setClass('disks', {
    volumeBindingMode: 'WaitForFirstConsumer',
    allowedTopologies: [{ matchLabelExpressions: [{ key: 'has-disks', values: [''] }] }],
  });
  storage.setClaim('data', wants('disks'));
  const on = [[makeNode('a')], [makeNode('b', { labels: { 'has-disks': '' } })]] as const;
  assert.deepEqual(runFilter(volumeBinding(storage, 1_000), user('p', 'data'), on), {
    a: "!node(s) didn't find available persistent volumes to bind",
    b: 'ok',
  });
});

test("a volume's empty zone label excludes no node", () => {
  const storage = storageOf();
  storage.setVolume('disk', {}, { 'topology.kubernetes.io/zone': '' });
  storage.setClaim('disk', wants('now'));
  storage.bind('disk', 'disk');
  const node = makeNode('a', { labels: { 'topology.kubernetes.io/zone': 'east' } });
  assert.deepEqual(runFilter(volumeZone(storage), user('p', 'disk'), [[node]]), { a: 'ok' });
});
