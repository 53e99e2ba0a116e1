import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { View } from '@flotilla/why';
import { findingsIn } from './findings.ts';

const startedAt = '2026-01-01T00:00:00Z';

function member(kind: string, name: string, fields: object) {
  const annotations = { 'flotilla.local/application': `site/${name}` };
  const metadata = { namespace: 'site', name, uid: kind + name, creationTimestamp: startedAt, labels: { name }, annotations };
  return { apiVersion: 'v1', kind, metadata, ...fields };
}

function pod(name: string, ready: boolean, state: object) {
  const conditions = [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: startedAt }];
  const containerStatuses = [{ name: 'main', ready, restartCount: ready ? 0 : 5, ...state }];
  return member('Pod', name, {
    spec: {
      nodeName: 'node',
      containers: [{ name: 'main', image: 'app:1', ports: [{ containerPort: 8000 }], readinessProbe: { exec: {} } }],
    },
    status: { phase: 'Running', podIP: '10.0.0.2', conditions, containerStatuses },
  });
}

test('a list finds a ready server that listens on loopback, reads no other log, and has no output in a cause', () => {
  const running = { state: { running: { startedAt } } };
  const crashing = { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: { exitCode: 1 } } };
  const service = (name: string) => member('Service', name, { spec: { selector: { name }, ports: [{ port: 8000 }] } });
  const objects: Readonly<Record<string, readonly ReturnType<typeof member>[]>> = {
    pods: [pod('local', true, running), pod('fine', true, running), pod('crashes', false, crashing)],
    services: [service('local'), service('fine')],
    networkpolicies: [],
  };
  const logsRead = new Set<string>();
  const view = {
    nowMs: Date.parse(startedAt) + 3_600_000,
    list: ({ plural }, namespace = 'site') => (namespace === 'site' ? objects[plural] : undefined),
    get: ({ plural }, _, name) => objects[plural]?.find(({ metadata }) => metadata.name === name),
    listens: ({ metadata }) => metadata.name === 'fine',
    log({ metadata }) {
      logsRead.add(metadata.name);
      return ['Listening at: http://127.0.0.1:8000 (hunter2)', 'Error: wrong password hunter2'];
    },
    disk: () => undefined,
  } as View;

  const found = findingsIn(view, 'site', false);
  assert.deepEqual(
    ['local', 'fine', 'crashes'].map((name) => found.get(`site/${name}`)?.[0]?.reason),
    ['ListensOnLoopback', undefined, 'ContainerFails'],
  );
  assert.deepEqual([...logsRead], ['local']);
  const causes = (quotesLogs: boolean) =>
    [...findingsIn(view, 'site', quotesLogs).values()]
      .flat()
      .map(({ cause }) => cause)
      .join();
  assert.doesNotMatch(causes(false), /hunter2/);
  assert.match(causes(true), /hunter2/);
});
