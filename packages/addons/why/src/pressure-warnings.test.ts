import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pressureWarnings } from './pressure-warnings.ts';
import { ago, make, viewOf } from './testing/objects.ts';

function causesOf(fields: object, metadata: object, seconds = 60): readonly string[] {
  const event = make('Event', 'e', { type: 'Warning', lastTimestamp: ago(seconds), ...fields }, metadata);
  return pressureWarnings(viewOf([event])).map(({ cause }) => cause);
}

test('a Lease that was lost to slow responses is a warning for an hour', () => {
  const lost = { reason: 'LeadershipLost', involvedObject: { name: 'kube-scheduler' } };
  assert.match(causesOf(lost, { namespace: 'kube-system' }).join(), /kube-scheduler had to pause/);
  assert.deepEqual(causesOf(lost, { namespace: 'kube-system' }, 3_600), []);
  assert.deepEqual(causesOf(lost, { namespace: 'shop' }), []);
});

test('the service whose memory grew is named, and one that was evicted without growing is not', () => {
  const annotations = { grown_workload: 'Service worker' };
  assert.deepEqual(causesOf({ reason: 'Evicted' }, { namespace: 'shop', annotations }), [
    'Service worker in namespace shop grew until its node ran out of memory, and was evicted 1 time in the last hour',
  ]);
  assert.deepEqual(causesOf({ reason: 'Evicted' }, { namespace: 'shop' }), []);
});
