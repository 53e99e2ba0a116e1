import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Container, composeNames, consoleNames, isConsolePod, type PodSpec } from '@flotilla/api';
import { type ConsoleRequest, consolePodOf, entrypointHint } from './console-pod.ts';

const compose = { [composeNames.podAnnotation]: JSON.stringify({ user: 'app', names: ['db'], healthyWithinSeconds: 5 }) };

function build(
  container: Partial<Container>,
  annotations = {},
  request: Partial<ConsoleRequest> = {},
  more: Partial<PodSpec> = {},
) {
  const metadata = { labels: { [composeNames.serviceLabel]: 'db', 'pod-template-hash': 'abc' }, annotations };
  const template = { metadata, spec: { containers: [{ name: 'db', image: 'i', args: ['serve'], ...container }], ...more } };
  const release = { namespace: 'shop', name: 'db', template, hash: 'abc', nodeName: 'n1' };
  return consolePodOf(release, { command: ['psql'], container: undefined, usesEntrypoint: true, isTerminal: false, ...request });
}

for (const [title, pod, command, args] of [
  ["goes to the image's entrypoint", build({}), undefined, ['psql']],
  ["goes to a Compose file's entrypoint", build({ command: ['entry'] }, compose), ['entry'], ['psql']],
  [
    'replaces the server of a Compose service with an empty entrypoint',
    build({ command: ['server'] }, { ...compose, [consoleNames.noEntrypointAnnotation]: 'true' }),
    ['psql'],
    undefined,
  ],
  ["replaces a manifest's command", build({ command: ['server'] }), ['psql'], undefined],
  ['replaces the entrypoint on request', build({ command: ['entry'] }, compose, { usesEntrypoint: false }), ['psql'], undefined],
  ['is escaped for the kubelet', build({}, {}, { command: ['$(X) $$'] }), undefined, ['$$(X) $$$$']],
] as const)
  test(`the command ${title}`, () =>
    assert.deepEqual([pod.spec.containers[0]?.command, pod.spec.containers[0]?.args], [command, args]));

test("a Compose service's console has its labels and user, but not its names, ports, probes, backup hooks or anti-affinity", () => {
  const probe = { tcpSocket: { port: 1 } };
  const serving = {
    ports: [{ containerPort: 1, hostPort: 1 }],
    livenessProbe: probe,
    readinessProbe: probe,
    startupProbe: probe,
  };
  const pod = build(
    serving,
    { ...compose, 'backup.flotilla.local/pre-hook': '["true"]' },
    {},
    { hostname: 'db', hostnameOverride: 'db', affinity: { podAntiAffinity: {} } },
  );
  assert.ok(isConsolePod(pod));
  assert.equal(pod.metadata.labels?.[composeNames.serviceLabel], 'db');
  assert.equal(pod.metadata.annotations?.[composeNames.podAnnotation], '{"user":"app"}');
  assert.doesNotMatch(JSON.stringify(pod), /pod-template-hash|hostname|Port|Probe|AntiAffinity|hook/);
});

test("only a console with a claim is tied to its workload's node", () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  assert.match(JSON.stringify(build({}, {}, {}, { volumes }).spec.affinity), /"n1"/);
  assert.deepEqual(build({}).spec.affinity, {});
});

test("a console has its workload's tolerations, and may be scheduled to a node with a full disk", () => {
  const { tolerations = [] } = build({}, {}, {}, { tolerations: [{ key: 'gpu' }] }).spec;
  assert.deepEqual(
    tolerations.map(({ key }) => key),
    ['gpu', 'node.kubernetes.io/disk-pressure'],
  );
});

test('the failure of an entrypoint that must be PID 1 names --no-entrypoint', () => {
  assert.match(entrypointHint(build({}), 100) ?? '', /--no-entrypoint/);
  assert.equal(entrypointHint(build({}), 1), undefined);
  assert.equal(entrypointHint(build({}, {}, { usesEntrypoint: false }), 100), undefined);
});

test('an unknown container is refused', () => assert.throws(() => build({}, {}, { container: 'web' }), /choose one of: db/));
