import assert from 'node:assert/strict';
import { test } from 'node:test';
import { analyseReplicated } from '../kinds/workload.ts';
import { ago, make, ready, viewOf } from '../testing/objects.ts';

const failed = { phase: 'Failed', reason: 'NodePorts', message: 'the port is taken' };

function causes(kind: string, reason: string, eventAgeSeconds: number, ...statuses: readonly object[]): readonly string[] {
  const owner = make(kind, 'web');
  const ownerReferences = [{ kind, name: 'web', uid: 'web', controller: true }];
  const pods = statuses.map((status, index) =>
    make('Pod', `web-${index}`, { spec: { containers: [] }, status }, { ownerReferences }),
  );
  const event = make('Event', 'e', {
    involvedObject: { uid: 'web' },
    reason,
    message: 'Back-off: node n has a NoExecute taint',
    lastTimestamp: ago(eventAgeSeconds),
  });
  const { findings } = analyseReplicated(viewOf([owner, event, ...pods]), owner);
  return findings.filter((found) => found.reason === 'ReplacementBackOff').map(({ cause }) => cause);
}

test('a workload in backoff is named with the cause of its failures', () => {
  assert.deepEqual(causes('ReplicaSet', 'ReplacementBackOff', 200), [
    'The new pods of ReplicaSet web keep failing: node n has a NoExecute taint',
  ]);
  assert.deepEqual(causes('DaemonSet', 'FailedDaemonPod', 200, failed), [
    'The new pods of DaemonSet web keep failing: the port is taken',
  ]);
});

test('a workload that is evicted repeatedly is told to use less', () => {
  const owner = make('ReplicaSet', 'web');
  const message = 'Back-off replacing pods that are evicted repeatedly: Evicted: The node was low on resource: memory.';
  const event = make('Event', 'e', {
    involvedObject: { uid: 'web' },
    reason: 'ReplacementBackOff',
    message,
    lastTimestamp: ago(5),
  });
  assert.match(JSON.stringify(analyseReplicated(viewOf([owner, event]), owner).findings), /low on resource.*Make it use less/);
});

test('an ordinary replacement, and a backoff that has ended, are not named', () => {
  assert.deepEqual(causes('ReplicaSet', 'SuccessfulCreate', 1, failed), []);
  assert.deepEqual(causes('DaemonSet', 'FailedDaemonPod', 1), []);
  assert.deepEqual(causes('ReplicaSet', 'ReplacementBackOff', 10, failed, { phase: 'Running', ...ready('True') }), []);
  assert.deepEqual(causes('ReplicaSet', 'ReplacementBackOff', 3_000, failed), []);
});
