import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EndpointSlice, linkNames, type Persisted, type Service } from '@flotilla/api';
import { ManualClock, seededRandom } from '@flotilla/base';
import { linesOf, question } from '../testing/queries.ts';
import type { recordType } from '../wire/message.ts';
import { nameOf } from '../wire/name.ts';
import { addressOf } from './addresses.ts';
import { ClusterIndex } from './cluster-index.ts';
import { ClusterZone } from './cluster-zone.ts';
import { serviceProblem } from './object-problems.ts';
import { podAddresses } from './watch-cluster.ts';

type Type = keyof typeof recordType;
type Lines = readonly string[];

const domain = nameOf('cluster.local');

function meta(name: string, labels: Record<string, string> = {}) {
  return { name, namespace: 'default', labels, uid: name, resourceVersion: '1', creationTimestamp: '2026-01-01T00:00:00Z' };
}

function service(name: string, spec: Service['spec'] & object): Persisted<Service> {
  return { apiVersion: 'v1', kind: 'Service', metadata: meta(name), spec };
}

function slice(
  name: string,
  of: string,
  rest: Omit<EndpointSlice, 'apiVersion' | 'kind' | 'metadata'>,
): Persisted<EndpointSlice> {
  const metadata = meta(name, { 'kubernetes.io/service-name': of });
  return { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, ...rest };
}

const ready = { ready: true };
const web = service('web', {
  clusterIPs: ['10.96.0.7', 'fd00::7'],
  ports: [
    { name: 'http', port: 80 },
    { name: 'dns', protocol: 'UDP', port: 53 },
  ],
});
const webSlice = slice('web-1', 'web', {
  addressType: 'IPv4',
  ports: [{ name: 'http', protocol: 'TCP', port: 8_080 }],
  endpoints: [{ addresses: ['10.244.1.1'], conditions: ready }],
});
const db = service('db', { clusterIP: 'None', clusterIPs: ['None'], ports: [{ name: 'pg', port: 5_432 }] });
const dbSlice = slice('db-1', 'db', {
  addressType: 'IPv4',
  ports: [{ name: 'pg', protocol: 'TCP', port: 5_432 }],
  endpoints: [
    { addresses: ['10.244.2.1'], hostname: 'db-0', conditions: ready },
    { addresses: ['10.244.2.2'], targetRef: { kind: 'Pod', name: 'db-x' } },
    { addresses: ['10.244.2.3'], hostname: 'db-2', conditions: { ready: false, serving: true } },
  ],
});
const dbSlice6 = slice('db-2', 'db', {
  addressType: 'IPv6',
  ports: [{ name: 'pg', protocol: 'TCP', port: 5_432 }],
  endpoints: [{ addresses: ['fd00:0::1'], hostname: 'db-0', conditions: ready }],
});

function setUp({ podNames = false, synced = true, podsExist = true } = {}) {
  const clock = new ManualClock();
  const index = new ClusterIndex({ domain, endpointPodNames: podNames }, clock);
  index.setNamespace({ apiVersion: 'v1', kind: 'Namespace', metadata: meta('default'), spec: {} });
  index.setService(web);
  index.setSlice(webSlice);
  index.setSlice(dbSlice);
  index.setSlice(dbSlice6);
  index.setService(db);
  index.setService(service('no-ports', { clusterIP: 'None' }));
  index.setSlice(slice('no-ports', 'no-ports', { addressType: 'IPv4', endpoints: [{ addresses: ['10.244.3.1'] }] }));
  index.setService(service('plain', { clusterIP: '10.96.0.8', ports: [{ port: 81 }] }));
  index.setService(service('empty', { clusterIP: 'None', ports: [{ name: 'x', port: 1 }] }));
  index.setService(service('ext', { type: 'ExternalName', externalName: 'www.example.com' }));
  index.setService(service('ext-ip', { type: 'ExternalName', externalName: '192.0.2.1' }));
  index.setService(service('ext-long', { type: 'ExternalName', externalName: `${'a'.repeat(64)}.com` }));
  const ownAddresses = [addressOf('10.0.0.53') ?? ''];
  const cluster = { index, hasPod: () => podsExist, synced: () => synced };
  const zone = new ClusterZone({ cluster, domain, ttlSeconds: 30, ownAddresses, random: seededRandom(1) });
  const ask = (name: string, type: Type = 'a'): Lines | undefined => {
    const asked = question(name, type);
    const answer = zone.answer(asked);
    return answer && linesOf(answer, asked);
  };
  return { index, ask, clock };
}

const soa = 'authority cluster.local 30 SOA ns.dns.cluster.local 1700000000';
const none = ['NXDOMAIN', soa];
const noData = ['NOERROR', soa];

const questions: readonly (readonly [name: string, type: Type, lines: Lines | undefined])[] = [
  ['web.default.svc.cluster.local', 'a', ['NOERROR', 'web.default.svc.cluster.local 30 A 10.96.0.7']],
  ['web.default.svc.cluster.local', 'aaaa', ['NOERROR', 'web.default.svc.cluster.local 30 AAAA fd00::7']],
  ['wEb.Default.SVC.cluster.Local', 'a', ['NOERROR', 'wEb.Default.SVC.cluster.Local 30 A 10.96.0.7']],
  ['web.default.svc.cluster.local', 'mx', noData],
  ['web.default.svc.cluster.local', 'any', noData],
  ['nope.default.svc.cluster.local', 'a', none],
  ['default.svc.cluster.local', 'a', noData],
  ['nope.svc.cluster.local', 'a', none],
  ['svc.cluster.local', 'a', noData],
  ['nope.cluster.local', 'a', none],
  ['cluster.local', 'a', noData],
  ['cluster.local', 'soa', ['NOERROR', 'cluster.local 30 SOA ns.dns.cluster.local 1700000000']],
  ['cluster.local', 'axfr', ['REFUSED']],
  ['dns-version.cluster.local', 'txt', ['NOERROR', 'dns-version.cluster.local 28800 TXT 1.1.0']],
  ['example.com', 'a', undefined],
  ['xcluster.local', 'a', undefined],
  [
    '_http._tcp.web.default.svc.cluster.local',
    'srv',
    [
      'NOERROR',
      '_http._tcp.web.default.svc.cluster.local 30 SRV 0 50 80 web.default.svc.cluster.local',
      'additional web.default.svc.cluster.local 30 A 10.96.0.7',
      'additional web.default.svc.cluster.local 30 AAAA fd00::7',
    ],
  ],
  ['dns.udp.web.default.svc.cluster.local', 'a', ['NOERROR', 'dns.udp.web.default.svc.cluster.local 30 A 10.96.0.7']],
  ['_http._udp.web.default.svc.cluster.local', 'srv', none],
  ['_tcp.web.default.svc.cluster.local', 'srv', none],
  ['10-244-1-1.web.default.svc.cluster.local', 'a', ['NOERROR', '10-244-1-1.web.default.svc.cluster.local 30 A 10.244.1.1']],
  [
    'plain.default.svc.cluster.local',
    'srv',
    [
      'NOERROR',
      'plain.default.svc.cluster.local 30 SRV 0 100 81 plain.default.svc.cluster.local',
      'additional plain.default.svc.cluster.local 30 A 10.96.0.8',
    ],
  ],
  ['db.default.svc.cluster.local', 'aaaa', ['NOERROR', 'db.default.svc.cluster.local 30 AAAA fd00::1']],
  ['db-0.db.default.svc.cluster.local', 'a', ['NOERROR', 'db-0.db.default.svc.cluster.local 30 A 10.244.2.1']],
  ['db-2.db.default.svc.cluster.local', 'a', none],
  [
    '_pg._tcp.db.default.svc.cluster.local',
    'srv',
    [
      'NOERROR',
      '_pg._tcp.db.default.svc.cluster.local 30 SRV 0 33 5432 db-0.db.default.svc.cluster.local',
      '_pg._tcp.db.default.svc.cluster.local 30 SRV 0 33 5432 10-244-2-2.db.default.svc.cluster.local',
      'additional db-0.db.default.svc.cluster.local 30 A 10.244.2.1',
      'additional 10-244-2-2.db.default.svc.cluster.local 30 A 10.244.2.2',
      'additional db-0.db.default.svc.cluster.local 30 AAAA fd00::1',
    ],
  ],
  ['no-ports.default.svc.cluster.local', 'a', ['NOERROR', 'no-ports.default.svc.cluster.local 30 A 10.244.3.1']],
  ['no-ports.default.svc.cluster.local', 'srv', noData],
  ['empty.default.svc.cluster.local', 'a', none],
  ['ext.default.svc.cluster.local', 'a', ['NOERROR', 'ext.default.svc.cluster.local 30 CNAME www.example.com']],
  ['ext-ip.default.svc.cluster.local', 'a', none],
  ['ext-long.default.svc.cluster.local', 'a', none],
  ['10-244-9-9.default.pod.cluster.local', 'a', ['NOERROR', '10-244-9-9.default.pod.cluster.local 30 A 10.244.9.9']],
  ['fd00--9.default.pod.cluster.local', 'aaaa', ['NOERROR', 'fd00--9.default.pod.cluster.local 30 AAAA fd00::9']],
  ['10-244-9-900.default.pod.cluster.local', 'a', none],
  ['10-244-9-9.nope.pod.cluster.local', 'a', none],
  ['7.0.96.10.in-addr.arpa', 'ptr', ['NOERROR', '7.0.96.10.in-addr.arpa 30 PTR web.default.svc.cluster.local']],
  ['1.2.244.10.in-addr.arpa', 'ptr', ['NOERROR', '1.2.244.10.in-addr.arpa 30 PTR db-0.db.default.svc.cluster.local']],
  ['3.2.244.10.in-addr.arpa', 'ptr', undefined],
  ['2.244.10.in-addr.arpa', 'ptr', undefined],
  [
    `1.${'0.'.repeat(27)}0.0.d.f.ip6.arpa`,
    'ptr',
    ['NOERROR', `1.${'0.'.repeat(27)}0.0.d.f.ip6.arpa 30 PTR db-0.db.default.svc.cluster.local`],
  ],
];

for (const [name, type, lines] of questions) {
  test(`the cluster zone returns the expected result for a query of type ${type.toUpperCase()} for ${name}`, () => {
    assert.deepEqual(setUp().ask(name, type), lines);
  });
}

test('a headless Service resolves to its ready endpoints, in random order', () => {
  const { ask } = setUp();
  const orders = new Set(Array.from({ length: 20 }, () => ask('db.default.svc.cluster.local')?.join()));
  const [first, second] = ['10.244.2.1', '10.244.2.2'].map((ip) => `db.default.svc.cluster.local 30 A ${ip}`);
  assert.deepEqual([...orders].sort(), [`NOERROR,${first},${second}`, `NOERROR,${second},${first}`]);
});

test('with --endpoint-pod-names, an endpoint without a hostname is named after its pod', () => {
  const { ask } = setUp({ podNames: true });
  assert.deepEqual(ask('db-x.db.default.svc.cluster.local'), ['NOERROR', 'db-x.db.default.svc.cluster.local 30 A 10.244.2.2']);
  assert.deepEqual(
    ask('2.2.244.10.in-addr.arpa', 'ptr')?.[1],
    '2.2.244.10.in-addr.arpa 30 PTR db-x.db.default.svc.cluster.local',
  );
});

test('with --pods=verified, a query for a pod name returns NXDOMAIN if no pod has that IP', () => {
  assert.deepEqual(setUp({ podsExist: false }).ask('10-244-9-9.default.pod.cluster.local'), none);
});

test('an unknown name is SERVFAIL instead of NXDOMAIN until the informers have synced', () => {
  const { ask } = setUp({ synced: false });
  assert.deepEqual(ask('nope.default.svc.cluster.local'), ['SERVFAIL']);
  assert.equal(ask('plain.default.svc.cluster.local')?.[0], 'NOERROR');
});

test('the NS record names the Service that has this server as an endpoint', () => {
  const { ask, index } = setUp();
  assert.deepEqual(ask('cluster.local', 'ns'), [
    'NOERROR',
    'cluster.local 30 NS ns.dns.cluster.local',
    'additional ns.dns.cluster.local 30 A 10.0.0.53',
  ]);
  index.setService(service('dns', { clusterIP: '10.96.0.10', ports: [{ port: 53 }] }));
  index.setSlice(slice('dns', 'dns', { addressType: 'IPv4', endpoints: [{ addresses: ['10.0.0.53'] }] }));
  assert.deepEqual(ask('cluster.local', 'ns'), [
    'NOERROR',
    'cluster.local 30 NS dns.default.svc.cluster.local',
    'additional dns.default.svc.cluster.local 30 A 10.96.0.10',
  ]);
  assert.deepEqual(ask('ns.dns.cluster.local'), ['NOERROR', 'ns.dns.cluster.local 30 A 10.96.0.10']);
});

test('the next query reflects Service and EndpointSlice changes', () => {
  const { ask, index } = setUp();
  const address = () => ask('web.default.svc.cluster.local')?.[1]?.split(' ').at(-1);
  assert.equal(address(), '10.96.0.7');
  index.setService(service('web', { clusterIP: '10.96.0.9', ports: [{ port: 80 }] }));
  assert.equal(address(), '10.96.0.9');
  assert.equal(ask('7.0.96.10.in-addr.arpa', 'ptr'), undefined);

  const grown = { ...dbSlice6, endpoints: [{ addresses: ['fd00::1'], hostname: 'db-9', conditions: ready }] };
  index.setSlice(grown, dbSlice6);
  assert.equal(ask('db-9.db.default.svc.cluster.local', 'aaaa')?.length, 2);
  assert.deepEqual(ask('db-0.db.default.svc.cluster.local', 'aaaa'), noData);
  index.deleteSlice(grown);
  index.deleteSlice(dbSlice);
  assert.deepEqual(ask('db.default.svc.cluster.local'), none);
  assert.equal(ask('1.2.244.10.in-addr.arpa', 'ptr'), undefined);
  index.deleteService(db);
  assert.deepEqual(ask('db.default.svc.cluster.local'), none);
});

test('the serial number of the zone is the time of its last change', () => {
  const { ask, index, clock } = setUp();
  clock.advance(5_000);
  assert.equal(ask('cluster.local', 'soa')?.[1], 'cluster.local 30 SOA ns.dns.cluster.local 1700000000');
  index.deleteService(db);
  assert.equal(ask('cluster.local', 'soa')?.[1], 'cluster.local 30 SOA ns.dns.cluster.local 1700000005');
});

test('a finished pod does not verify a pod record', () => {
  const counts = (['Running', 'Succeeded', 'Failed'] as const).map((phase) => {
    const status = { phase, podIPs: [{ ip: '10.244.9.9' }] };
    return podAddresses({ apiVersion: 'v1', kind: 'Pod', metadata: {}, spec: { containers: [] }, status }).length;
  });
  assert.deepEqual(counts, [1, 0, 0]);
});

test('a headless Service is an alias of its ready FQDN endpoint', () => {
  const { index, ask } = setUp();
  index.setService(service('far', { clusterIP: 'None' }));
  const endpoints = [{ addresses: ['a.example.com'], conditions: { ready: false } }, { addresses: ['b.example.com'] }];
  index.setSlice(slice('far', 'far', { addressType: 'FQDN', endpoints }));
  assert.deepEqual(ask('far.default.svc.cluster.local'), ['NOERROR', 'far.default.svc.cluster.local 30 CNAME b.example.com']);
});

function withAliases(of: Persisted<Service>, aliases: string): Persisted<Service> {
  return { ...of, metadata: { ...of.metadata, annotations: { 'flotilla.local/aliases': aliases } } };
}

function setUpAliases() {
  const { index, ask } = setUp();
  const addresses = (name: string, namespace = 'default') =>
    (ask(`${name}.${namespace}.svc.cluster.local`) ?? [])
      .flatMap((line) => / A (.*)/.exec(line)?.[1] ?? [])
      .sort()
      .join();
  return { index, addresses };
}

test('an alias resolves like its Service, in its namespace, until it is removed', () => {
  const { index, addresses } = setUpAliases();
  index.setService(withAliases(web, 'Plausible_DB, db.internal,a.b.c,bad name,a..b'));
  for (const name of ['plausible_db', 'PLAUSIBLE_db', 'db.internal', 'a.b.c']) assert.equal(addresses(name), '10.96.0.7', name);
  assert.equal(addresses('plausible_db', 'other'), '');

  index.setService(withAliases(web, 'a.b.c'));
  assert.deepEqual([addresses('plausible_db'), addresses('a.b.c')], ['', '10.96.0.7']);
  index.deleteService(web);
  index.setService(web);
  assert.equal(addresses('a.b.c'), '');
});

test('the name of a Service or an endpoint wins over an alias', () => {
  const { index, addresses } = setUpAliases();
  index.setService(withAliases(web, 'plain,empty,db-0.db,other.db'));
  assert.deepEqual(
    ['plain', 'empty', 'db-0.db', 'other.db'].map((name) => addresses(name)),
    ['10.96.0.8', '', '10.244.2.1', '10.96.0.7'],
  );
});

test('a pod of a Service with all ports resolves under its own name, even before it is ready', () => {
  const { index, addresses } = setUpAliases();
  const endpoints = [1, 2].map((number) => ({
    addresses: [`10.244.3.${number}`],
    conditions: { ready: number === 1 },
    targetRef: { kind: 'Pod', name: `my-app-5d8-x${number}` },
  }));
  const app = service('my-app', { clusterIP: '10.96.0.20', ports: [{ port: 9 }] });
  index.setSlice(slice('my-app-1', 'my-app', { addressType: 'IPv4', endpoints }));
  index.setService(app);
  assert.equal(addresses('my-app-5d8-x1'), '');

  index.setService({ ...app, metadata: { ...app.metadata, annotations: { 'flotilla.local/all-ports': 'true' } } });
  assert.deepEqual(
    ['my-app-5d8-x1', 'my-app-5d8-x2', 'my-app-5d8-x3', 'a.my-app-5d8-x1'].map((name) => addresses(name)),
    ['10.244.3.1', '10.244.3.2', '', ''],
  );
  assert.equal(addresses('my-app-5d8-x1', 'other'), '');
});

test('an alias of several Services has all their addresses', () => {
  const { index, addresses } = setUpAliases();
  const external = service('ext', { type: 'ExternalName', externalName: 'www.example.com' });
  for (const one of [web, db, external]) index.setService(withAliases(one, 'shared'));
  assert.equal(addresses('shared'), '10.244.2.1,10.244.2.2,10.96.0.7');
});

test('a bad alias is reported', () => {
  assert.match(serviceProblem(withAliases(web, 'good,bad name')) ?? '', /^the alias "bad name" has no DNS record/);
  assert.equal(serviceProblem(withAliases(web, 'good_one, a.b,')), undefined);
});

test("a linked project's names resolve after the namespace's own, and hide no other namespace's", () => {
  const { index, ask } = setUp();
  const inData = (name: string, clusterIP: string) => {
    const own = service(name, { clusterIP, ports: [{ port: 9 }] });
    index.setService({ ...own, metadata: { ...own.metadata, namespace: 'data' } });
  };
  inData('sql', '10.96.0.20');
  inData('other', '10.96.0.21');
  const link = { network: 'shared', application: 'shop', peerNamespace: 'data', peerApplication: 'data', token: 't' };
  const names = ['sql', 'main.sql', 'web', 'other.data', 'web.default.svc.cluster.local'];
  const annotations = {
    [linkNames.linkAnnotation]: JSON.stringify(link),
    [linkNames.peerNamesAnnotation]: JSON.stringify({ served: Object.fromEntries(names.map((name) => [name, ['sql']])) }),
  };
  const metadata = { ...meta('link'), annotations };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec: { podSelector: {} } } as const;
  const addresses = () => names.map((name) => /A (10\S+)/.exec(String(ask(`${name}.default.svc.cluster.local`)))?.[1]);

  index.links.set(policy);
  assert.deepEqual(addresses(), ['10.96.0.20', '10.96.0.20', '10.96.0.7', undefined, undefined]);
  index.links.delete(policy);
  assert.deepEqual(addresses(), [undefined, undefined, '10.96.0.7', undefined, undefined]);
});
