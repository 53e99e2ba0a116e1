import assert from 'node:assert/strict';
import { test } from 'node:test';
import { composeNames, type Persisted, resourceTypes } from '@flotilla/api';
import { type Analysis, isProblem } from '../finding.ts';
import { followBackend } from '../kinds/backend.ts';
import { ago, make, ready, viewOf } from '../testing/objects.ts';
import { analyse, podEvent, podWith } from '../testing/pods.ts';

const problems = ({ findings }: Pick<Analysis, 'findings'>) =>
  findings
    .filter(isProblem)
    .map(({ reason }) => reason)
    .join();

function fromCompose(pod: Persisted, settings: object = {}): Persisted {
  const annotations = { [composeNames.podAnnotation]: JSON.stringify(settings) };
  return { ...pod, metadata: { ...pod.metadata, annotations, labels: { [composeNames.serviceLabel]: 'web' } } };
}

const service = make(
  'Service',
  'web',
  { spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 80 }] } },
  { annotations: { [composeNames.allPortsAnnotation]: 'true' } },
);

test('a closed port of a Service with all ports is a problem only for what leads there', () => {
  const objects = [service, podWith({}, { ready: true })] as const;
  const closed = { listens: () => false };
  assert.deepEqual(analyse(objects, closed, resourceTypes.services).findings, []);

  const follow = (from: Persisted, port: number) =>
    problems({ findings: followBackend(viewOf(objects, closed), from, { namespace: 'default', name: 'web', port }) });
  assert.match(follow(make('Ingress', 'site'), 80), /WrongTargetPort/);
  assert.match(follow(make('Ingress', 'site'), 81), /MissingServicePort/);
  assert.doesNotMatch(follow(make('Pod', 'client'), 81), /Port/);
});

test('a userspace proxy is named while its warning holds', () => {
  const message = 'only the declared ports are proxied, because the proxy of n runs in userspace mode; declare each port';
  const event = (reason: string, text: string) =>
    make('Event', reason, { reason, message: text, involvedObject: { uid: 'web' }, lastTimestamp: ago(5) });
  const objects = [service, podWith({}, { ready: true }), event('AllPortsNotProxied', message)] as const;
  assert.match(analyse(objects, {}, resourceTypes.services).findings[0]?.cause ?? '', /^On node n, .* userspace mode$/);
  assert.equal(
    problems(analyse([...objects, event('Resolved', `No longer applies: ${message}`)], {}, resourceTypes.services)),
    '',
  );
});

test('a startup probe fails after healthyWithinSeconds, and not before', () => {
  const startupProbe = { exec: { command: ['check'] }, periodSeconds: 2, failureThreshold: 1_000_000 };
  const after = (seconds: number, healthyWithinSeconds: number) => {
    const pod = podWith({ startupProbe }, { started: false, state: { running: { startedAt: ago(seconds) } } });
    return analyse([fromCompose(pod, { healthyWithinSeconds }), podEvent('Unhealthy', 'Startup probe failed: no database')]);
  };
  assert.deepEqual([after(15, 20), after(25, 20), after(500, 900), after(901, 900)].map(problems), [
    '',
    'ProbeFails',
    '',
    'ProbeFails',
  ]);
  assert.match(after(25, 20).findings[0]?.cause ?? '', /fails its startup probe: no database$/);
});

test('a service that keeps exiting with 0 is told how to stay ended', () => {
  const pod = podWith({}, { restartCount: 3, state: { terminated: { exitCode: 0 } } });
  assert.match(analyse([fromCompose(pod)]).findings[0]?.fix.text ?? '', /"restart: on-failure" on the service "web"/);
  assert.doesNotMatch(analyse([pod]).findings[0]?.fix.text ?? '', /on-failure/);
});

test('a failed fill and an unknown user get fixes of their own', () => {
  const waiting = (message: string) =>
    analyse([fromCompose(podWith({}, { state: { waiting: { reason: 'CreateContainerError', message } } }))]);
  const full = waiting('failed to fill the volume at /data from the image: ENOSPC: no space left on device');
  assert.equal(problems(full), 'VolumeNotFilled');
  assert.match(full.findings[0]?.fix.text ?? '', /^Enlarge the volume/);
  assert.match(waiting('unable to find user www').findings[0]?.fix.text ?? '', /^In the Compose file/);
});

test('a pod waits for the node label only if a node would take it otherwise', () => {
  const status = { conditions: [{ type: 'PodScheduled', status: 'False', message: '0/1 nodes are available' }] };
  const pending = (more: object = {}) =>
    make('Pod', 'a', { spec: { nodeSelector: { [composeNames.nodeLabel]: 'true', ...more } }, status });
  const able = (spec: object) =>
    make('Node', 'able', { spec, status: ready('True') }, { labels: { [composeNames.nodeLabel]: 'true' } });
  assert.equal(problems(analyse([pending()])), 'NoComposeNode');
  assert.equal(
    problems(analyse([pending(), able({ taints: [{ key: 'control-plane', effect: 'NoSchedule' }] })])),
    'NoComposeNode',
  );
  assert.equal(problems(analyse([pending(), able({})])), 'Unschedulable');
  assert.equal(problems(analyse([pending({ 'flotilla.local/compose-files': 'true' }), able({})])), 'NoComposeNode');
  assert.equal(problems(analyse([pending({ disk: 'ssd' })])), 'NodeSelectorMismatch');
});

test('a worker that exits with 0 after its batch has no problem', () => {
  const after = (seconds: number, ready: boolean) => {
    const terminated = { exitCode: 0, startedAt: ago(seconds + 1), finishedAt: ago(1) };
    return analyse([fromCompose(podWith({}, { restartCount: 9, ready, state: { terminated } }))]).findings[0]?.reason;
  };
  assert.deepEqual([after(15, false), after(1, true), after(1, false)], ['RunsInBatches', 'RunsInBatches', 'ExitsImmediately']);
});

test('a clamped limit is named, and a crash names the limits that may have caused it', () => {
  const message = 'pids_limit is 8192 instead of 9999, because the node permits no more';
  const [clamped] = analyse([fromCompose(podWith({}, { ready: true })), podEvent('LimitClamped', message)]).findings;
  assert.partialDeepStrictEqual(clamped, { isNormal: true, evidence: [message] });

  const pod = podWith({}, { restartCount: 3, state: { terminated: { exitCode: 2 } } });
  const annotations = { [composeNames.limitsAnnotation]: '{"pids":20}' };
  const [crash] = analyse([{ ...pod, metadata: { ...pod.metadata, annotations } }]).findings;
  assert.match(crash?.evidence.join() ?? '', /pids_limit 20/);
});

test('a process that the kernel has killed is named while its container runs on', () => {
  const since = (seconds: number) => fromCompose(podWith({}, { ready: true, state: { running: { startedAt: ago(seconds) } } }));
  const event = podEvent('ProcessOOMKilled', 'The kernel killed a process for lack of memory');
  assert.equal(problems(analyse([since(900), event])), 'ProcessOOMKilled');
  assert.equal(problems(analyse([since(-60), event])), '');
});

test('a pod that cannot see what another node has written to its mounted file is a problem', () => {
  const running = fromCompose(podWith({}, { ready: true }));
  assert.equal(problems(analyse([running, podEvent('MountedFileElsewhere', 'A pod on another node…')])), 'MountedFileElsewhere');
});
