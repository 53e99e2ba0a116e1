import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Persisted } from '@flotilla/api';
import { analyseCluster } from './analysers.ts';
import { ago, make, viewOf } from './testing/objects.ts';
import { podEvent } from './testing/pods.ts';
import type { View } from './view.ts';

const since = (type: string, status: string, seconds: number, rest: object = {}) => ({
  type,
  status,
  lastTransitionTime: ago(seconds),
  ...rest,
});
const node = (name: string, ...conditions: readonly object[]) =>
  make('Node', name, {
    status: { conditions: [...conditions, since('Ready', 'True', 9_000), since('PodNetworkProblem', 'False', 9_000)] },
  });
const reasons = (objects: readonly Persisted[], overrides?: Partial<View>) =>
  analyseCluster(viewOf(objects, overrides)).map(({ reason }) => reason);
const ownedBy = (kind: string, name: string) => ({ ownerReferences: [{ kind, name, uid: name, controller: true }] });

const message = 'configmap "prices" not found';
const prices = (seconds: number) => make('ConfigMap', 'prices', {}, { creationTimestamp: ago(seconds) });

/** A pod that has waited for so long that its rollout has stalled. */
function waiting(state: object): readonly Persisted[] {
  const spec = { nodeName: 'n', containers: [{ name: 'c', envFrom: [{ configMapRef: { name: 'prices' } }] }] };
  const containerStatuses = [{ name: 'c', ready: false, restartCount: 0, state }];
  const status = { phase: 'Pending', conditions: [since('Ready', 'False', 900)], containerStatuses };
  return [
    make('Deployment', 'web', {
      status: { conditions: [since('Progressing', 'False', 300, { reason: 'ProgressDeadlineExceeded' })] },
    }),
    make('ReplicaSet', 'web-1', {}, ownedBy('Deployment', 'web')),
    make('Pod', 'a', { spec, status }, ownedBy('ReplicaSet', 'web-1')),
  ];
}

const forVariables = waiting({ waiting: { reason: 'CreateContainerConfigError', message } });
const creating = waiting({ waiting: { reason: 'ContainerCreating' } });
const forVolume = [...creating, podEvent('FailedMount', message)];

test('a missing ConfigMap leaves no problem behind when it is created', () => {
  for (const objects of [forVariables, forVolume]) {
    assert.deepEqual(reasons([node('n'), ...objects]), ['MissingConfigMap']);
    assert.deepEqual(reasons([node('n'), ...objects, prices(5)]), []);
  }
  assert.deepEqual(reasons([node('n'), ...waiting({ running: { startedAt: ago(2) } }), prices(70)]), []);
});

test('a pod that does not start after the repair is a problem again', () => {
  for (const objects of [forVariables, forVolume])
    assert.deepEqual(reasons([node('n'), ...objects, prices(70)]), ['PodNotReady']);
});

test("a user who may not list the kind gets the kubelet's cause, with its fix", () => {
  const view = viewOf([node('n'), ...forVariables]);
  const get: View['get'] = (type, ...place) => (type.kind === 'ConfigMap' ? undefined : view.get(type, ...place));
  assert.deepEqual(reasons([node('n'), ...forVariables], { get }), ['MissingConfigMap']);
});

test('the pods of a node that has just returned get time to start', () => {
  const returned = (seconds: number) => [node('n', since('Ready', 'True', seconds)), ...creating, prices(9_000)];
  assert.deepEqual([reasons(returned(5)), reasons(returned(70))], [[], ['PodNotReady']]);
});

test('probes that have not run since a process came back do not blame the firewall', () => {
  const after = (repairSeconds: number, faultSeconds: number) => [
    node('a', since('ProcessProblem', 'False', repairSeconds), since('ServiceProblem', 'True', faultSeconds)),
    node('b', since('PodNetworkProblem', 'True', faultSeconds, { reason: 'NoReply', message: 'Pods on a fail' })),
  ];
  assert.deepEqual(reasons(after(5, 100)), []);
  for (const lasting of [after(35, 100), after(20, 5), after(5, 8_000)])
    assert.deepEqual(reasons(lasting).sort(), ['PodNetworkDown']);
  assert.deepEqual(reasons(after(50, 100).slice(0, 1)), ['ServicesUnreachable']);
  assert.deepEqual(reasons(after(5, 8_000).slice(0, 1)), ['ServicesUnreachable']);
});

test('an exit at the shutdown of a machine is no crash', () => {
  const exited = (sandbox: object) => {
    const terminated = { exitCode: 0, startedAt: ago(900), finishedAt: ago(20) };
    const containerStatuses = [{ name: 'c', ready: false, restartCount: 0, state: { terminated } }];
    const status = { phase: 'Running', conditions: [since('Ready', 'False', 20), sandbox], containerStatuses };
    return reasons([node('n'), make('Pod', 'a', { spec: { nodeName: 'n', containers: [{ name: 'c' }] }, status })]);
  };
  assert.deepEqual(exited(since('PodReadyToStartContainers', 'False', 20)), []);
  assert.deepEqual(exited(since('PodReadyToStartContainers', 'True', 2)), []);
  assert.deepEqual(exited(since('PodReadyToStartContainers', 'True', 900)), ['ExitsImmediately']);
});
