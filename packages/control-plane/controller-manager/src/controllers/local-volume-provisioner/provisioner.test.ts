import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import {
  type Event,
  kinds,
  type Persisted,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type PersistentVolumeClaimSpec,
} from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { type RunningControllers, startControllers } from '../../testing/running-controllers.js';
import { persistentVolumeBinderController } from '../persistentvolume-binder/index.js';
import { localVolumeProvisioner } from './index.js';

const selectedNode = 'volume.kubernetes.io/selected-node';
const namespace = 'default';

let running: RunningControllers;
let asked: string[];
const list = <T>(kind: (typeof kinds)[keyof typeof kinds]) => running.cluster.storage.list(kind as never, '') as unknown as T[];
const claims = () => list<Persisted<PersistentVolumeClaim>>(kinds.persistentVolumeClaims);
const volumes = () => list<Persisted<PersistentVolume>>(kinds.persistentVolumes);
const messages = () => list<Persisted<Event>>(kinds.events).map(({ message }) => message ?? '');

beforeEach(async () => {
  asked = [];
  running = await startControllers([persistentVolumeBinderController, localVolumeProvisioner], {
    prepare({ storage }) {
      storage.create(kinds.nodes, '', { metadata: { name: 'node-1', labels: { 'kubernetes.io/hostname': 'host-1' } } });
      storage.create(kinds.storageClasses, '', {
        metadata: { name: 'standard' },
        provisioner: 'flotilla.local/folder',
        mountOptions: ['noexec'],
        volumeBindingMode: 'WaitForFirstConsumer',
      });
    },
  });
  running.cluster.proxied = (line) => {
    if (!line.includes('/proxy/')) return undefined;
    asked.push(line);
    return { path: '/data/folder' };
  };
});
afterEach(() => running.stop());

function create(
  name: string,
  accessModes: Required<PersistentVolumeClaimSpec>['accessModes'],
  node?: string,
  more: PersistentVolumeClaimSpec = {},
): Promise<unknown> {
  return running.client.resource(kinds.persistentVolumeClaims).create({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace, ...(node !== undefined && { annotations: { [selectedNode]: node } }) },
    spec: { storageClassName: 'standard', accessModes, resources: { requests: { storage: '1Gi' } }, ...more },
  });
}

test('provisions a directory on the selected node, and deletes it with the claim', async () => {
  await create('data', ['ReadWriteOnce'], 'node-1');
  await eventually('it is bound', () => claims()[0]?.status?.phase === 'Bound');
  const [volume] = volumes();
  assert.deepEqual(volume?.spec?.mountOptions, ['noexec']);
  assert.equal(volume?.spec?.local?.path, '/data/folder');
  assert.deepEqual(volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values, ['host-1']);
  await running.client.resource(kinds.persistentVolumeClaims).delete('data', { namespace });
  await eventually('its volume is gone', () => volumes().length === 0);
  const path = `/api/v1/nodes/node-1/proxy/localVolumes/${volume?.metadata.name}`;
  assert.deepEqual([...new Set(asked)], [`PUT ${path}`, `DELETE ${path}`]);
});

test('reports an unsupported access mode, and clears a selected node that no longer exists', async () => {
  await create('shared', ['ReadWriteMany'], 'node-1');
  await create('lost', ['ReadWriteOnce'], 'node-9');
  await eventually('both are told', () =>
    [/can only be ReadWriteOnce or ReadWriteOncePod, not ReadWriteMany/, /the selected node "node-9" no longer exists/].every(
      (text) => messages().some((message) => text.test(message)),
    ),
  );
  await eventually('the scheduler may choose again', () =>
    claims().some(({ metadata }) => metadata.name === 'lost' && metadata.annotations?.[selectedNode] === undefined),
  );
  assert.equal(volumes().length, 0);
});

test('provisions no volume for a claim with a data source or a VolumeAttributesClass', async () => {
  await create('clone', ['ReadWriteOnce'], 'node-1', { dataSource: { kind: 'PersistentVolumeClaim', name: 'data' } });
  await create('tuned', ['ReadWriteOnce'], 'node-1', { volumeAttributesClassName: 'fast' });
  for (const field of ['dataSource', 'volumeAttributesClassName']) {
    await eventually(`it reports ${field}`, () => messages().some((message) => message.includes(field)));
  }
  assert.deepEqual(asked, []);
});

test('clears the selected node if its kubelet cannot create the directory', async () => {
  running.cluster.proxied = () => undefined;
  running.cluster.fault = (line) => (line.includes('/proxy/') ? { code: 500, reason: 'InternalError' } : undefined);
  await create('data', ['ReadWriteOnce'], 'node-1');
  await eventually('the node is cleared', () => claims()[0]?.metadata.annotations?.[selectedNode] === undefined);
});

test('keeps the directory of a volume whose change to Retain is not in the cache yet', async () => {
  await create('data', ['ReadWriteOnce'], 'node-1');
  await eventually('it is bound', () => claims()[0]?.status?.phase === 'Bound');
  running.cluster.proxied = (line) =>
    /^GET .*persistentvolumes.*fieldSelector/.test(line)
      ? { metadata: {}, items: [{ ...volumes()[0], spec: { persistentVolumeReclaimPolicy: 'Retain' } }] }
      : undefined;
  await running.client.resource(kinds.persistentVolumeClaims).delete('data', { namespace });
  await running.cluster.sleep(1_000);
  assert.equal(volumes()[0]?.status?.phase, 'Released');
  assert.ok(!running.cluster.requests.some((line) => /^DELETE .*localVolumes/.test(line)));
});
