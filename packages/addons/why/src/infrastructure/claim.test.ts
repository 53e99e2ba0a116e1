import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Node, Persisted, PersistentVolumeClaim } from '@flotilla/api';
import { ago, make, ready, viewOf } from '../testing/objects.js';
import { analyseClaim, claimProblems } from './claim.js';
import { analyseNode } from './node.js';

test('reports the scheduled pods that block the deletion of a claim, including finished ones', () => {
  const namespace = 'default';
  const claim = make('PersistentVolumeClaim', 'data', { spec: {} }, { namespace, deletionTimestamp: ago(60) });
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
  const finished = make('Pod', 'job', { spec: { nodeName: 'a', volumes }, status: { phase: 'Succeeded' } }, { namespace });
  const unscheduled = make('Pod', 'waiting', { spec: { volumes }, status: { phase: 'Pending' } }, { namespace });
  const [found] = claimProblems(viewOf([claim, finished, unscheduled]), claim as Persisted<PersistentVolumeClaim>);
  assert.equal(found?.cause, 'PersistentVolumeClaim data cannot be deleted while pod job uses it');
});

test('names a claim that holds more than its size, before the pressure on its node', () => {
  const annotations = { 'volume.kubernetes.io/selected-node': 'a' };
  const status = { phase: 'Bound', capacity: { storage: '10Mi' } };
  const claims = ['small', 'large'].map((name) =>
    make('PersistentVolumeClaim', name, { spec: { volumeName: name }, status }, { annotations }),
  );
  const node = make('Node', 'a', {
    status: { conditions: [...ready('True').conditions, { type: 'DiskPressure', status: 'True' }] },
  });
  const volumes = [
    { name: 'small', usedBytes: 10 * 2 ** 20 },
    { name: 'large', usedBytes: 900 * 2 ** 20 },
  ];
  const view = viewOf([...claims, node], { disk: () => ({ availableBytes: 2 ** 27, capacityBytes: 2 ** 30, volumes }) });
  const cause = 'PersistentVolumeClaim large holds 900Mi, more than its size of 10Mi';
  const [first, second] = analyseNode(view, node as Persisted<Node>).findings;
  assert.equal(first?.cause, cause);
  assert.equal(second?.reason, 'DiskPressure');
  const causes = claims.flatMap((claim) =>
    analyseClaim(view, claim as Persisted<PersistentVolumeClaim>).findings.map((one) => one.cause),
  );
  assert.deepEqual(causes, [cause]);
});
