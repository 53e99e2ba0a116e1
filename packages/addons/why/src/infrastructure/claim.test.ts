import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Persisted, PersistentVolumeClaim } from '@flotilla/api';
import { ago, make, viewOf } from '../testing/objects.js';
import { claimProblems } from './claim.js';

test('reports the scheduled pods that block the deletion of a claim, including finished ones', () => {
  const namespace = 'default';
  const claim = make('PersistentVolumeClaim', 'data', { spec: {} }, { namespace, deletionTimestamp: ago(60) });
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
  const finished = make('Pod', 'job', { spec: { nodeName: 'a', volumes }, status: { phase: 'Succeeded' } }, { namespace });
  const unscheduled = make('Pod', 'waiting', { spec: { volumes }, status: { phase: 'Pending' } }, { namespace });
  const [found] = claimProblems(viewOf([claim, finished, unscheduled]), claim as Persisted<PersistentVolumeClaim>);
  assert.equal(found?.cause, 'PersistentVolumeClaim data cannot be deleted while pod job uses it');
});
