import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeTraffic, type Persisted, releaseRecordLabel, resourceTypes, siteTraffic } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { analyseCluster } from '../analysers.ts';
import { diagnose, type ObjectOptions } from '../report.ts';
import { ago, make, viewOf } from '../testing/objects.ts';
import type { View } from '../view.ts';
import { siteErrorProblems, siteErrorsOf } from './site-errors.ts';

const marked = { annotations: { 'flotilla.local/application': 'default/shop' } };
const ownedBy = (kind: string, name: string) => ({ ownerReferences: [{ kind, name, uid: name, controller: true }] });
const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [] } };
const ingress = make('Ingress', 'shop', { spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } } });
const service = make('Service', 'web', { spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } });
const deployment = (replicas = 1) => make('Deployment', 'web', { spec: { replicas, template } }, marked);
const replicaSet = (seconds: number) =>
  make(
    'ReplicaSet',
    'web-1',
    { spec: { template } },
    {
      ...ownedBy('Deployment', 'web'),
      creationTimestamp: ago(seconds),
      annotations: { 'deployment.kubernetes.io/revision': '4' },
    },
  );
const release = (number: number, seconds: number) =>
  make(
    'Secret',
    `flotilla-release.shop.${number}`,
    {},
    { labels: { [releaseRecordLabel]: 'shop' }, creationTimestamp: ago(seconds) },
  );

function pod(name: string, ip: string, readySeconds = 9_000): Persisted {
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: ago(readySeconds) }];
  const status = { phase: 'Running', conditions, podIPs: [{ ip }] };
  return make(
    'Pod',
    name,
    { spec: { containers: [{ name: 'c' }] }, status },
    { labels: { app: 'web' }, ...ownedBy('ReplicaSet', 'web-1') },
  );
}

/** @param figures `ERRORS/REQUESTS[/STRAY]` for each period. The last has just ended, or `pauseSeconds` ago. */
function traffic(figures: string, { site = ingress, pauseSeconds = 0, failingAddresses = ['10.0.0.7'] } = {}): Persisted {
  const periods = figures.split(' ').map((text, index, all) => {
    const [errors = 0, requests = 0, strayErrors = 0] = text.split('/').map(Number);
    const start = Date.parse(ago(pauseSeconds + 20 * (all.length - index))) / 1_000;
    return { start, requests, errors, strayErrors, latencies: [] };
  });
  return event(encodeTraffic({ periods: periods.filter(({ requests }) => requests > 0), failingAddresses }), site);
}

function event(text: string, { kind, metadata: { name, uid } } = ingress): Persisted {
  const rest = { reason: siteTraffic.reason, involvedObject: { kind, name, uid } };
  return make('Event', 'traffic', rest, { annotations: { [siteTraffic.annotation]: text } });
}

const base = [ingress, service, deployment(), replicaSet(9_000)];
const site = [...base, pod('healthy', '10.0.0.6'), pod('failing', '10.0.0.7')];
const broken = '0/20 20/20 20/20 20/20';
const problems = (objects: readonly Persisted[], overrides?: Partial<View>) =>
  siteErrorProblems(viewOf(objects, overrides), undefined);

for (const [title, figures, isProblem] of [
  ['every request fails', broken, true],
  ['one pod of five fails', '0/100 20/100 20/100 20/100', true],
  ['a quiet site fails', '1/1 0/0 2/2 0/0 0/0 3/3 0/0 4/4', true],
  ['a quiet site fails in part', '3/6 0/2 4/7 0/3 5/9 0/2', true],
  ['a few requests fail', '3/3 3/3 3/3', false],
  ['a small share of many requests fails', '50/1000 50/1000 50/1000', false],
  ['the errors are brief', '0/100 100/100 100/100', false],
  ['bursts of errors are far apart', '50/100 0/100 50/100 0/100 50/100', false],
  ['a scanner provokes errors', '90/91/90 90/90/90 90/92/90', false],
  ['the site has recovered', `${broken} 0/6`, false],
] as const)
  test(`it is ${isProblem ? 'a' : 'no'} problem if ${title}`, () =>
    assert.equal(problems([...site, traffic(figures)]).length, Number(isProblem)));

test('a finding names the release, the error that the failing pod logs, and the way back', () => {
  const failure = ['Error: cannot connect to postgres://db/shop', '    at connect (/app/db.js:1:1)', 'ERROR request failed'];
  const log: View['log'] = ({ metadata }) =>
    metadata.name === 'failing'
      ? [...failure, ...failure, 'TypeError: rare', ...Array(30).fill('INFO GET /up 200')]
      : ['Error: another'];
  const view = viewOf([...site, release(6, 9_000), release(7, 70), traffic(broken)], { log });
  const found = analyseCluster(view, 'default').find(({ reason }) => reason === 'ServerErrors');
  assert.equal(found?.cause, 'Ingress shop answers 100 % of its requests with a server error (5xx), since release 7 of shop');
  assert.deepEqual(found.evidence, [
    'Of 60 requests since 2026-01-01 09:59:00 UTC, 60 have failed.',
    'The last change before the errors is release 7 of shop, at 2026-01-01 09:58:50 UTC.',
    'Pod failing logs: Error: cannot connect to postgres://db/shop',
  ]);
  assert.equal(found.fix.command, 'flotilla deploy -n default --app=shop --rollback');
  assert.deepEqual(siteErrorsOf(view, deployment()), [found]);
  assert.deepEqual(siteErrorsOf(view, make('Deployment', 'other')), []);
});

test('a log that cannot be read is not said to be without errors', () => {
  const evidence = (log: View['log']) => problems([...site, traffic(broken)], { log })[0]?.evidence.join('\n') ?? '';
  assert.match(
    evidence(() => []),
    /names no error/,
  );
  assert.doesNotMatch(
    evidence(() => undefined),
    /log/,
  );
});

test('without records, the rollout is named', () => {
  const [found] = problems([ingress, service, deployment(), replicaSet(80), pod('a', '10.0.0.7'), traffic(broken)]);
  assert.match(found?.cause ?? '', /since revision 4 of Deployment web$/);
  assert.equal(found?.fix.command, 'kubectl -n default rollout undo deployment/web');
});

test('a release that has worked for a while is not blamed', () => {
  const [found] = problems([...site, release(6, 9_900), release(7, 9_000), traffic(broken)]);
  assert.match(found?.cause ?? '', /\(5xx\)$/);
  assert.match(found?.evidence[1] ?? '', /release 7 of shop, .* it worked at first/);
  assert.equal(found?.fix.command, 'flotilla logs -n default failing');
});

test('errors that may be older than the figures are not said to have begun with a release', () => {
  const [found] = problems([...site, release(6, 9_900), release(7, 3_700), traffic(Array(179).fill('5/5').join(' '))]);
  assert.match(found?.cause ?? '', /\(5xx\)$/);
  assert.match(found?.evidence.join() ?? '', /no earlier figures.*release 7 of shop/);
});

test('errors from before a repair are no problem, and those that continue keep their first release', () => {
  assert.deepEqual(problems([...site, release(7, 70), release(8, 5), traffic(broken)]), []);
  assert.deepEqual(problems([...base, pod('new', '10.0.0.7', 5), traffic(broken)]), []);
  assert.match(problems([...site, release(7, 70), release(8, 30), traffic(broken)])[0]?.cause ?? '', /since release 7/);
});

test('a pod that is added does not hide the errors of the others', () => {
  assert.equal(problems([...site, pod('new', '10.0.0.8', 5), traffic(broken)]).length, 1);
});

test('a site whose last requests failed stays a problem until later ones succeed', () => {
  const causes = (figures: string) => problems([...site, traffic(figures, { pauseSeconds: 480 })]).map(({ cause }) => cause);
  assert.deepEqual(causes('25/50'), ['Ingress shop answered 50 % of its last requests with a server error (5xx)']);
  assert.equal(causes(broken).length, 1);
  for (const harmless of [`${broken} 0/1`, '1/1', '0/50 1/1', '90/90/90']) assert.deepEqual(causes(harmless), [], harmless);
});

const written = (object: Persisted, seconds: number, annotations: object = {}): Persisted => ({
  ...object,
  metadata: {
    ...object.metadata,
    annotations: { ...object.metadata.annotations, ...annotations },
    managedFields: [{ time: ago(seconds) }, { time: ago(1), subresource: 'status' }],
  },
});
const blamed = (objects: readonly Persisted[]) => problems([...objects, traffic(broken)])[0]?.cause.split(', since ')[1];

/** The number of problems, eight minutes after a burst of errors. */
const afterBurst = (failingAddresses: string[], ...objects: readonly Persisted[]) =>
  problems([...objects, deployment(), replicaSet(9_000), traffic('11/11', { pauseSeconds: 480, failingAddresses })]).length;

test("the gateway's own errors end with a later repair of the route, but an application's do not", () => {
  const served = make('Pod', 'a', { ...pod('a', '10.0.0.7'), spec: { nodeName: 'n' } });
  const recovered = (name: string, type: string, seconds: number) =>
    make('Node', name, {
      status: {
        conditions: [
          { type: 'Ready', status: 'True' },
          { type, status: 'False', lastTransitionTime: ago(seconds) },
        ],
      },
    });
  const steady = recovered('n', 'ProcessProblem', 9_000);
  const labels = { 'kubernetes.io/service-name': 'gateway' };
  const gateways = make('EndpointSlice', 'gateway', { endpoints: [{ nodeName: 'edge', addresses: [] }] }, { labels });
  const repairs = (seconds: number) => [
    [written(ingress, seconds), service],
    [ingress, written(service, seconds)],
    [ingress, { ...service, metadata: { ...service.metadata, creationTimestamp: ago(seconds) } }],
    [ingress, service, recovered('n', 'ProcessProblem', seconds)],
    [ingress, service, recovered('n', 'PodNetworkProblem', seconds)],
    [ingress, service, gateways, recovered('edge', 'ProcessProblem', seconds)],
  ];
  for (const objects of repairs(100)) assert.equal(afterBurst([], served, ...objects, steady), 0);
  for (const objects of repairs(100)) assert.equal(afterBurst(['10.0.0.7'], served, ...objects, steady), 1);
  // These are older than the errors, apart from their status writes.
  for (const objects of repairs(550)) assert.equal(afterBurst([], served, ...objects, steady), 1);
  assert.equal(afterBurst([], served, steady, ingress, service, recovered('other', 'ProcessProblem', 100)), 1);
});

test('an edit does not end the errors of a backend outside of the cluster', () => {
  const external = written(make('Service', 'web', { spec: { type: 'ExternalName' } }), 100);
  assert.deepEqual([afterBurst(['example.com'], ingress, external), afterBurst([], ingress, external)], [1, 0]);
});

test('a rollout after a release is blamed, but one during it is part of it', () => {
  const objects = [ingress, service, deployment(), replicaSet(80), pod('a', '10.0.0.7')];
  assert.equal(blamed([...objects, written(release(7, 200), 190)]), 'revision 4 of Deployment web');
  assert.equal(blamed([...objects, written(release(7, 200), 70)]), 'release 7 of shop');
});

test('a restored revision has the time of its return, even if it was scaled later', () => {
  const restored = written(replicaSet(9_000), 10, { 'deployment.kubernetes.io/revision-history': '2' });
  const { metadata, ...rest } = pod('a', '10.0.0.7');
  const objects = [ingress, service, deployment(), restored, { ...rest, metadata: { ...metadata, creationTimestamp: ago(75) } }];
  const [found] = problems([...objects, release(7, 260), traffic(broken)]);
  assert.equal(
    found?.evidence[1],
    'The last change before the errors is revision 4 of Deployment web, at 2026-01-01 09:58:45 UTC.',
  );
});

test("an edit of a Service or of a pod's ConfigMap is blamed, unless it came after the errors", () => {
  const spec = { containers: [{ name: 'c', envFrom: [{ configMapRef: { name: 'prices' } }] }] };
  const rest = [ingress, deployment(), replicaSet(9_000), release(7, 300), { ...pod('a', '10.0.0.7'), spec }];
  const prices = make('ConfigMap', 'prices');
  assert.equal(blamed([...rest, service, written(prices, 70)]), 'the edit of ConfigMap prices');
  assert.equal(blamed([...rest, written(service, 65), written(prices, 70)]), 'the edit of Service web');
  assert.equal(blamed([...rest, service, written(prices, 10)]), 'release 7 of shop');
});

test("the rollout of the application's database is blamed, but not that of another application", () => {
  const database = (mark: object) => [
    make('StatefulSet', 'db', { spec: { template: {} } }, mark),
    make('ControllerRevision', 'db-x', { revision: 2 }, { ...ownedBy('StatefulSet', 'db'), creationTimestamp: ago(70) }),
    make(
      'Pod',
      'db-0',
      {},
      { ...ownedBy('StatefulSet', 'db'), labels: { 'controller-revision-hash': 'db-x' }, creationTimestamp: ago(68) },
    ),
  ];
  assert.equal(blamed([...site, release(7, 300), ...database(marked)]), 'revision 2 of StatefulSet db');
  assert.equal(blamed([...site, release(7, 300), ...database({})]), 'release 7 of shop');
});

test('a site that is scaled to zero is no problem', () => {
  assert.deepEqual(problems([ingress, service, deployment(0), traffic(broken, { failingAddresses: [] })]), []);
});

test('the figures of all gateways count together', () => {
  const few = () => traffic('2/2 2/2 2/2');
  assert.equal(problems([...site, few(), few()]).length, 1);
  assert.equal(problems([...site, few(), few(), traffic('0/500 0/500 0/500')]).length, 0);
});

test('an HTTPRoute is judged like an Ingress, but an object is not judged by its predecessor', () => {
  const route = make('HTTPRoute', 'api', { spec: { rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] } });
  const chain = problems([...site, route, traffic(broken, { site: route })])[0]?.chain.map(({ kind }) => kind);
  assert.deepEqual(chain, ['HTTPRoute', 'Service', 'Deployment']);
  assert.deepEqual(problems([...site, traffic(broken, { site: make('Ingress', 'shop', {}, { uid: 'earlier' }) })]), []);
});

test('a user who may not list routes is still told of their errors', () => {
  const view = viewOf([...site, traffic(broken, { site: make('HTTPRoute', 'api') })]);
  const get: View['get'] = (type, ...place) => (type.kind === 'HTTPRoute' ? undefined : view.get(type, ...place));
  const names = siteErrorProblems({ ...view, get }, 'default')[0]?.chain.map(({ kind, name }) => `${kind} ${name}`);
  assert.deepEqual(names, ['HTTPRoute api', 'Service web', 'Deployment web']);
  assert.deepEqual(siteErrorProblems(view, 'default'), []);
});

test('a malformed Event harms only itself', () => {
  const rows = ['[1e300,9,9,0]', '[1767261590,1,900,0]', '["a"]', 'null'];
  const texts = ['{', 'null', '[]', '{"periods":[]}', ...rows.map((row) => `{"periods":[${row}],"failingAddresses":[]}`)];
  assert.match(
    problems([...site, ...texts.map((text) => event(text)), traffic(broken)])[0]?.evidence[0] ?? '',
    /^Of 60 requests .* 60 have failed/,
  );
});

test('a report on an object has earlier errors only if it asks for them, which a release does not', async () => {
  const objects = [...site, traffic(broken)];
  const request = async ({ path }: { readonly path: string }) => ({
    items: objects.filter(({ kind = '' }) => new RegExp(`/${kind}e?s$`, 'i').test(path)),
  });
  const client = { clock: { wallMs: () => Date.parse(ago(0)) }, request, requestText: async () => '' } as unknown as ApiClient;
  const hasErrors = async (options: ObjectOptions) =>
    (await diagnose(client, resourceTypes.ingresses, ingress, options)).findings.some(({ reason }) => reason === 'ServerErrors');
  assert.deepEqual([await hasErrors({}), await hasErrors({ includesTraffic: true })], [false, true]);
});
