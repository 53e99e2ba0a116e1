// @test process=browser-globals

import './testing/browser-globals.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ageText } from './age.ts';
import type { KubeObject } from './api/api.ts';
import { apiPath, resources, resourcesOf, titleOf } from './api/resources.ts';
import { placePods } from './cluster/map-model.ts';
import { changes } from './cluster/raft-changes.ts';
import { withHiddenValues } from './history/hidden-values.ts';
import { journeyOf } from './objects/journey.ts';
import { containerSettings } from './objects/object-details.ts';
import { podDependencies, podSelectorOf } from './objects/relations.ts';
import { portsOf, whyNoPodPages } from './objects/web-ports.ts';
import { usageCells } from './tables/pod-usage-columns.ts';
import { problemOf } from './tables/problems.ts';
import { matching, parseFilter } from './tables/row-filter.ts';
import { type Column, type Row, sorted } from './tables/table-rows.ts';
import { axisTop, linePath } from './usage/usage-values.ts';
import { diffLines } from './yaml/diff.ts';
import { mergePatch } from './yaml/merge-patch.ts';
import { fieldsAt, walk } from './yaml/schema.ts';
import { lintYaml } from './yaml/yaml-lint.ts';
import { yamlPath } from './yaml/yaml-path.ts';

const columns = (...names: string[]): Column[] => names.map((name) => ({ name, type: 'string', priority: 0 }));
const row = (name: string, cells: (string | number)[], more: object = {}): Row => ({
  cells,
  object: { metadata: { name, uid: name, ...more } },
});

test('formats ages in at most two units', () => {
  const cases = { 0: '0s', 119: '119s', 120: '2m', 330: '5m30s', 3600: '1h', 90000: '1d1h', 1000000: '11d' };
  for (const [seconds, text] of Object.entries(cases)) assert.equal(ageText(Number(seconds)), text);
  assert.equal(ageText(-5), '0s', 'a clock that is ahead');
});

test("detects problems from a Table row's columns", () => {
  const pods = columns('Name', 'Ready', 'Status', 'Restarts');
  const problem = (ready: string, status: string) => problemOf('pods', pods, row('a', ['a', ready, status, 0]));
  assert.equal(problem('1/1', 'Running'), undefined);
  assert.equal(problem('0/1', 'Completed'), undefined);
  assert.equal(problem('1/2', 'Running'), '1/2 containers ready');
  assert.equal(problem('0/1', 'ImagePullBackOff'), 'ImagePullBackOff');
  assert.equal(problemOf('deployments', columns('Name', 'Ready'), row('d', ['d', 'Ended'])), undefined);
  const nodes = columns('Name', 'Status');
  assert.equal(problemOf('nodes', nodes, row('n', ['n', 'Ready,SchedulingDisabled'])), 'Ready,SchedulingDisabled');
  assert.equal(problemOf('constructor', nodes, row('n', ['n', 'x'])), undefined);
});

test('filters rows by words and labels, and sorts them in natural order', () => {
  const rows = [
    row('web-10', ['web-10', 'Running'], { namespace: 'shop', labels: { app: 'web' } }),
    row('web-9', ['web-9', 'Pending'], { namespace: 'shop', labels: { app: 'web' } }),
    row('db-1', ['db-1', 'Running'], { namespace: 'data' }),
  ];
  const names = (found: readonly Row[]) => found.map(({ object }) => object.metadata.name);
  assert.deepEqual(names(matching(rows, parseFilter('app=web running'))), ['web-10']);
  assert.deepEqual(names(matching(rows, parseFilter(' SHOP '))), ['web-10', 'web-9']);
  assert.deepEqual(names(sorted(rows, [0], false)), ['db-1', 'web-9', 'web-10']);
  assert.deepEqual(names(sorted(rows, [-1, 0], true)), ['web-10', 'web-9', 'db-1']);
});

test('a diff shows the changed lines with their context', () => {
  const before = Array.from({ length: 20 }, (_, i) => `line ${i}`);
  const after = before.toSpliced(10, 1, 'new', 'newer');
  const lines = diffLines(before.join('\n'), after.join('\n'), 1).map(({ sign, text }) => `${sign}${text}`);
  assert.deepEqual(lines, [' line 9', '-line 10', '+new', '+newer', ' line 11']);
  assert.deepEqual(diffLines('same', 'same'), []);
  assert.deepEqual(
    diffLines('a\nb\nc', 'b\nc\nd').map(({ sign, text }) => sign + text),
    ['-a', ' b', ' c', '+d'],
  );
});

test('maps a YAML line to its field path', () => {
  const text = [
    'spec:',
    '  template:',
    '    spec:',
    '      containers:',
    '        - name: web',
    '          env:',
    '          - name: A',
    '            value: "b: c"',
    '          image: nginx',
    'status: {}',
  ].join('\n');
  assert.deepEqual(yamlPath(text, 8), ['spec', 'template', 'spec', 'containers', 'image']);
  assert.deepEqual(yamlPath(text, 7), ['spec', 'template', 'spec', 'containers', 'env', 'value']);
  assert.deepEqual(yamlPath(text, 4), ['spec', 'template', 'spec', 'containers', 'name']);
  assert.deepEqual(yamlPath(text, 9), ['status']);
  assert.deepEqual(yamlPath('', 0), []);
});

test("a pod's timeline orders steps within one second causally", () => {
  const at = (second: number) => `2026-01-01T10:00:0${second}Z`;
  const pod: KubeObject = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', uid: 'u', creationTimestamp: at(0), managedFields: [{ manager: 'kubectl' }] },
    spec: { nodeName: 'node-1' },
    status: { startTime: at(1), conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: at(3) }] },
  };
  const event = (reason: string, second: number): KubeObject => ({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: reason, uid: reason },
    reason,
    message: reason,
    lastTimestamp: at(second),
  });
  const steps = journeyOf(pod, [event('Started', 3), event('Scheduled', 1), event('Odd', 2)]);
  assert.deepEqual(
    steps.map(({ who, what }) => `${who} ${what}`),
    [
      'apiserver stored the pod',
      'scheduler chose a node',
      'kubelet took the pod',
      '? Odd',
      'kubelet started the container',
      'kubelet found the pod ready',
    ],
  );
  assert.equal(steps[0]?.detail, 'requested by kubectl');
});

test('discovery yields each listable resource once, in its preferred version', () => {
  const served = (resource: string, verbs = ['list']) => ({ resource, responseKind: { kind: 'K' }, scope: 'Namespaced', verbs });
  const found = resourcesOf({
    metadata: { name: 'apps' },
    versions: [
      { version: 'v1', resources: [served('deployments'), served('reviews', ['create'])] },
      { version: 'v1beta1', resources: [served('deployments'), served('old')] },
    ],
  });
  assert.deepEqual(
    found.map(({ plural, version }) => `${plural} ${version}`),
    ['deployments v1', 'old v1beta1'],
  );
  assert.equal(apiPath(found[0]!, 'a b', 'x/y'), '/apis/apps/v1/namespaces/a%20b/deployments/x%2Fy');
});

test("finds a pod's dependencies in its volumes and envFrom, and the pod selector of each kind", () => {
  const kind = (plural: string) => ({
    group: '',
    version: 'v1',
    kind: plural,
    plural,
    namespaced: true,
    verbs: [],
    shortNames: [],
  });
  resources.value = ['configmaps', 'secrets', 'persistentvolumeclaims'].map(kind);
  const needs = podDependencies(
    {
      volumes: [
        { name: 'v', configMap: { name: 'settings' } },
        { name: 'w', persistentVolumeClaim: { claimName: 'data' } },
      ],
      containers: [{ envFrom: [{ secretRef: { name: 'keys' } }] }],
    },
    'default',
  );
  assert.deepEqual(
    needs.map(({ resource, name }) => `${resource.plural}/${name}`),
    ['configmaps/settings', 'persistentvolumeclaims/data', 'secrets/keys'],
  );
  const object = (spec: object): KubeObject => ({ apiVersion: 'v1', kind: 'X', metadata: { name: 'x', uid: 'x' }, spec });
  assert.equal(
    podSelectorOf({ plural: 'services' }, object({ selector: {} })),
    undefined,
    'an empty one of a Service selects nothing',
  );
  assert.deepEqual(podSelectorOf({ plural: 'services' }, object({ selector: { a: 'b' } })), { matchLabels: { a: 'b' } });
  assert.deepEqual(podSelectorOf({ plural: 'networkpolicies' }, object({})), {}, 'one of a NetworkPolicy selects all');
});

test('lists the TCP ports of pods and Services, and offers to open them only if the dashboard uses HTTP on localhost', () => {
  const object = (spec: object): KubeObject => ({ apiVersion: 'v1', kind: 'X', metadata: { name: 'x', uid: 'x' }, spec });
  const ports = [{ name: 'http', containerPort: 80 }, { containerPort: 53, protocol: 'UDP' }, { containerPort: 81 }];
  assert.deepEqual(portsOf({ plural: 'pods' }, object({ containers: [{ ports }, {}] })), [
    { name: 'http', port: 80 },
    { port: 81 },
  ]);
  assert.deepEqual(portsOf({ plural: 'services' }, object({ ports: [{ port: 80, targetPort: 'http' }] })), [{ port: 80 }]);
  assert.deepEqual(portsOf({ plural: 'services' }, object({})), []);
  const obstacle = (url: string) => whyNoPodPages(new URL(url));
  for (const url of ['http://127.0.0.1:8480', 'http://localhost', 'http://[::1]:1']) assert.equal(obstacle(url), undefined);
  assert.match(obstacle('http://10.0.0.1:8480') ?? '', /reached at 10\.0\.0\.1/);
  assert.match(obstacle('http://localhost.example') ?? '', /reached at/);
  assert.match(obstacle('https://localhost:8480') ?? '', /certificate/);
});

test('finds the OpenAPI description of a field through references, lists and maps', () => {
  const schemas = {
    Pod: { properties: { spec: { allOf: [{ $ref: '#/components/schemas/Spec' }], description: 'what is wanted' } } },
    Spec: { properties: { list: { type: 'array', items: { $ref: '#/components/schemas/Item' } } } },
    Item: { properties: { limits: { type: 'object', additionalProperties: { type: 'string', description: 'how much' } } } },
  };
  assert.deepEqual(walk(schemas, schemas.Pod, ['spec']), { path: 'spec', type: 'object', description: 'what is wanted' });
  assert.deepEqual(walk(schemas, schemas.Pod, ['spec', 'list', 'limits', 'cpu']), {
    path: 'spec.list.limits.cpu',
    type: 'string',
    description: 'how much',
  });
  assert.equal(walk(schemas, schemas.Pod, ['spec', 'nothing']), undefined);
});

test('the editor marks syntax errors, unknown fields and wrong types, and knows the fields at a path', () => {
  const item = { type: 'object', properties: { port: { type: 'string', format: 'int-or-string' }, count: { type: 'integer' } } };
  const labels = { type: 'object', additionalProperties: { type: 'string' } };
  const root = { type: 'object', properties: { labels, list: { type: 'array', items: { $ref: '#/components/schemas/Item' } } } };
  const kind = { root, schemas: { Item: item } };
  const lint = (text: string) => lintYaml(text, kind).map(({ from, to, message }) => `${text.slice(from, to)}: ${message}`);
  assert.deepEqual(lint('labels: {a: b}\r\nlist:\r\n- port: 80\r\n  count:\r\n'), []);
  assert.deepEqual(lint('labels: {a: 1}\nlist:\n- count: one\n  constructor: 1'), [
    '1: Expected string, found integer',
    'one: Expected integer, found string',
    'constructor: Unknown field "constructor"',
  ]);
  assert.match(lint('labels:\n\ta: b').join(), /tab characters must not be used/);
  assert.deepEqual(lint('labels: {a: no}\nlist:\n- <<: {count: 0400}'), ['no: Expected string, found boolean']);
  assert.deepEqual(lint('labels:\nlabels: {}'), ['labels: {}: Duplicate key']);
  assert.deepEqual(
    fieldsAt(kind, ['list']).map(({ path }) => path),
    ['port', 'count'],
  );
});

test('a chart has a round axis, and its line breaks at missing samples', () => {
  assert.deepEqual(
    [0, 0.03, 1, 7].map((cores) => axisTop(cores, 'cpu')),
    [0.01, 0.05, 1, 10],
  );
  assert.deepEqual(
    [0, 60 * 2 ** 20].map((bytes) => axisTop(bytes, 'memory') / 2 ** 20),
    [2, 64],
  );
  assert.equal(
    linePath(
      [
        [0, 0, 9],
        [5, 1, 8],
        [50, 2, 7],
      ],
      10,
    ),
    'M0.0 9.0h0L1.0 8.0M2.0 7.0h0',
  );
});

test('the map puts pods on their nodes, and does not trust the status of pods on a lost node', () => {
  const table = (names: string[], ...cells: string[][]) => ({
    columns: columns(...names),
    rows: new Map(cells.map((one) => [one[0]!, row(one[0]!, one)])),
  });
  const { nodes, unscheduled } = placePods(
    table(['Name', 'Status'], ['n10', 'NotReady'], ['n9', 'Ready']),
    table(
      ['Name', 'Ready', 'Status', 'Node'],
      ['a', '1/1', 'Running', 'n9'],
      ['b', '0/1', 'CrashLoopBackOff', 'n9'],
      ['c', '1/1', 'Running', 'n10'],
      ['d', '0/1', 'Pending', '<none>'],
    ),
  );
  assert.deepEqual(
    nodes.map(({ name, pods }) => `${name} ${pods.map(({ state }) => state)}`),
    ['n9 running,failing', 'n10 unknown'],
  );
  assert.deepEqual(
    unscheduled.map(({ name }) => name),
    ['d'],
  );
});

test('lists are titled with the plural of the kind', () => {
  const titles = { NetworkPolicy: 'NetworkPolicies', Ingress: 'Ingresses', Endpoints: 'Endpoints', CSIDriver: 'CSIDrivers' };
  for (const [kind, title] of Object.entries(titles)) assert.equal(titleOf({ kind, plural: title.toLowerCase() }), title);
});

test("reports an election's votes, unreachable members and new roles", () => {
  const member = (address: string, id: string, role: string, term: number, votedFor?: string) => ({
    address,
    state: { id, role, term, log: {}, match: {}, ...(votedFor !== undefined && { votedFor }) },
  });
  const before = [member('a', '1', 'leader', 2, '1'), member('b', '2', 'follower', 2, '1'), member('c', '3', 'follower', 2, '1')];
  const now = [{ address: 'a' }, member('b', '2', 'leader', 3, '2'), member('c', '3', 'follower', 3, '2')];
  assert.deepEqual(changes(before, now), [
    'b voted for b in term 3',
    'c voted for b in term 3',
    'a is unreachable',
    'b is leader in term 3',
    'c is follower in term 3',
  ]);
  const whileBusy = [{ address: 'a' }, { address: 'b' }, member('c', '3', 'follower', 3, '2')];
  assert.deepEqual(changes(whileBusy, now), ['b is reachable again', 'b is leader in term 3']);
  assert.deepEqual(changes(now, now), []);
  assert.deepEqual(changes([], now), [], 'the first look is no news');
});

test('a merge patch contains only the changed fields', () => {
  const before = { spec: { replicas: 1, list: [1, 2], gone: { a: 1 } }, status: { ready: 0 } };
  const after = { spec: { replicas: 2, list: [1, 3], new: { b: 2 } }, status: { ready: 0 } };
  assert.deepEqual(mergePatch(before, after), { spec: { replicas: 2, list: [1, 3], gone: null, new: { b: 2 } } });
  assert.equal(mergePatch(before, structuredClone(before)), undefined);
  const id = 1234567890123456789n;
  const next = 1234567890123456790n;
  assert.deepEqual(mergePatch({ id, ids: [id] }, { id, ids: [next] }), { ids: [next] });
});

test("a Secret's diff shows which keys changed, and none of their values", () => {
  const secret = (data: object): KubeObject => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's', uid: 's' }, data });
  const hidden = withHiddenValues([secret({ same: 'a', other: 'b' }), secret({ same: 'a', other: 'c', added: 'd' })]);
  assert.deepEqual(
    hidden.map((one) => one?.['data']),
    [
      { same: '(hidden)', other: '(hidden)' },
      { same: '(hidden)', other: '(hidden, changed)', added: '(hidden)' },
    ],
  );
});

test("a pod's row has the sum of its containers' usage", () => {
  const containers = [{ usage: { cpu: '1500000n', memory: '1024Ki' } }, { usage: { cpu: '1', memory: '1Gi' } }];
  assert.deepEqual(usageCells({ metadata: { name: 'a' }, containers }), ['1002m', '1025Mi']);
});

test("a container's summary names the sources of its variables and mounts", () => {
  const container = {
    name: 'c',
    env: [
      { name: 'MODE', value: 'dev' },
      { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } },
    ],
    volumeMounts: [{ name: 'v', mountPath: '/data', readOnly: true }],
    resources: { limits: { memory: '1Gi' } },
  };
  assert.deepEqual(containerSettings(container, [{ name: 'v', persistentVolumeClaim: { claimName: 'files' } }]), {
    Variables: ['MODE=dev', 'PASSWORD from Secret db, key password'],
    Mounts: ['/data from claim files (read-only)'],
    Requests: [],
    Limits: ['memory=1Gi'],
    'Startup probe': [],
    'Readiness probe': [],
    'Liveness probe': [],
  });
});

test('a pending claim is a problem, unless it is for a mounted file that nobody has written', () => {
  const problem = (annotations: Record<string, string>) =>
    problemOf('persistentvolumeclaims', [{ name: 'Status' } as never], {
      cells: ['Pending'],
      object: { metadata: { name: 'a', uid: 'a', annotations } },
    });
  const file = { 'flotilla.local/mounted-file': './a' };
  assert.deepEqual([{}, file, { ...file, 'flotilla.local/written-versions': 'v1' }].map(problem), [
    'Pending',
    undefined,
    'Pending',
  ]);
});
