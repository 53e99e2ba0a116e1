import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Persisted, resourceTypes, statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { analyseCluster } from './analysers.ts';
import { withHostProblems } from './host-problems.ts';
import { diagnose, diagnoseApplication, diagnoseCluster, type Report } from './report.ts';
import { clientOf } from './testing/client.ts';
import { ago, make, ready, viewOf } from './testing/objects.ts';
import { podEvent, podWith } from './testing/pods.ts';

const system = { namespace: 'kube-system' };
const marked = { annotations: { 'flotilla.local/application': 'default/shop' } };
const labels = { app: 'web' };
const ingress = make('Ingress', 'shop', { spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } } }, marked);
const set = make('StatefulSet', 'web', { spec: { template: { metadata: { labels } } } }, marked);
const backend = [
  set,
  make('Service', 'web', { spec: { selector: labels, ports: [{ port: 80 }] } }, marked),
  make(
    'Pod',
    'web-0',
    { spec: { nodeName: 'a' }, status: { phase: 'Running', ...ready('True') } },
    { labels, ownerReferences: [{ kind: 'StatefulSet', name: 'web', uid: 'web', controller: true }] },
  ),
];

function node(name: string, ...conditions: readonly object[]): Persisted {
  const all = [...conditions, { type: 'PodNetworkProblem', status: 'False' }, { type: 'Ready', status: 'True' }];
  return make('Node', name, { spec: {}, status: { conditions: all.map((one) => ({ lastHeartbeatTime: ago(1), ...one })) } });
}

function addon(name: string, readyByNode: Readonly<Record<string, boolean>>): readonly Persisted[] {
  const endpoints = Object.entries(readyByNode).map(([nodeName, isReady]) => ({
    nodeName,
    addresses: [nodeName],
    conditions: { ready: isReady },
  }));
  return [
    make('Service', name, { spec: { ports: [{ port: 80 }] } }, system),
    make('EndpointSlice', name, { endpoints }, { ...system, labels: { 'kubernetes.io/service-name': name } }),
  ];
}

interface Faults {
  readonly a?: object;
  readonly b?: object;
  readonly c?: object;
  readonly gateway?: Readonly<Record<string, boolean>>;
  readonly dns?: Readonly<Record<string, boolean>>;
}

/** The site's pod runs on node a, and the add-ons on node b. */
function cluster({ gateway = { b: true }, dns = { b: true }, ...conditions }: Faults): readonly Persisted[] {
  const nodes = (['a', 'b', 'c'] as const).map((name) => node(name, ...(conditions[name] ? [conditions[name]] : [])));
  return [ingress, ...backend, ...nodes, ...addon('gateway', gateway), ...addon('kube-dns', dns)];
}

const problem = (type: string, reason: string, message = '') => ({ type, status: 'True', reason, message });
const stopped = (name: string) => problem('ProcessProblem', 'ProcessFails', `${name} is stopped`);
const lost = { type: 'Ready', status: 'Unknown' };
const causesOf = (report: Pick<Report, 'findings'> | undefined) => report?.findings.map(({ cause }) => cause);
const withTraffic = { includesTraffic: true };

/** The causes for the namespace, asked in two ways, the Ingress and the application. */
async function narrowAnswers(client: ApiClient) {
  const reports = await Promise.all([
    diagnoseCluster(client, { namespace: 'default' }),
    diagnose(client, resourceTypes.namespaces, make('Namespace', 'default'), withTraffic),
    diagnose(client, resourceTypes.ingresses, ingress, withTraffic),
    diagnoseApplication(client, { namespace: 'default', name: 'shop' }),
  ]);
  return reports.map(causesOf);
}

const outages: Readonly<Record<string, Faults>> = {
  'The gateway is down: Service gateway has no ready endpoints': { gateway: { b: false } },
  'On node b, gateway-1 is stopped': { gateway: { b: false }, b: stopped('gateway-1') },
  'Cluster DNS is down: Service kube-dns has no ready endpoints': { dns: { b: false } },
  'On node b, dns-1 is stopped': { dns: { b: false }, b: stopped('dns-1') },
  'Node b is unreachable: its kubelet sends no heartbeats': { gateway: { b: false }, dns: { b: false }, b: lost },
  'Node a is unreachable: its kubelet sends no heartbeats': { a: lost },
  'On node a, proxy-1 is stopped': { a: stopped('proxy-1') },
  'Node b does not forward the traffic of its pods': { b: problem('PodNetworkProblem', 'ForwardingBlocked') },
  'Pods on node a cannot reach the Service of cluster DNS': { a: problem('ServiceProblem', 'NoReply') },
  'Pods on node a resolve no outside names: the upstream resolvers fail': { a: problem('UpstreamDNSProblem', 'ResolversFail') },
};
for (const [cause, faults] of Object.entries(outages))
  test(`every question gets the one cause "${cause}"`, async () => {
    const client = clientOf(cluster(faults));
    const whole = await diagnoseCluster(client);
    assert.deepEqual([causesOf(whole), ...(await narrowAnswers(client))], Array(5).fill([cause]));
    assert.deepEqual(whole.findings[0]?.chain[0]?.kind, 'Ingress');
    assert.doesNotMatch(JSON.stringify(whole), /Patroni/);
  });

const harmless: Readonly<Record<string, Faults>> = {
  'one of two gateways is stopped': { gateway: { b: true, c: false }, c: stopped('gateway-2') },
  'one of two DNS servers is stopped': { dns: { a: false, b: true }, a: stopped('dns-1') },
  'another node is lost': { c: lost },
  "another node's pod network fails": { c: problem('PodNetworkProblem', 'NoReply', 'Pods on a, b fail') },
  "the control plane cannot reach its node's kubelet": { a: problem('KubeletUnreachable', 'NoConnection') },
};
for (const [title, faults] of Object.entries(harmless))
  test(`a site has no problem if ${title}`, async () => {
    const client = clientOf(cluster(faults));
    assert.equal((await diagnoseCluster(client)).findings.length, 1);
    assert.deepEqual(await narrowAnswers(client), Array(4).fill([]));
  });

test('a probe that times out behind the firewall of its node is no second problem', () => {
  const reasons = (message: string, ...conditions: readonly object[]) => {
    const objects = [node('n', ...conditions), podWith({ readinessProbe: { tcpSocket: { port: 80 } } })];
    const event = podEvent('Unhealthy', `Readiness probe failed: dial tcp 10.0.0.1:80: ${message}`);
    return analyseCluster(viewOf([...objects, event])).map(({ reason }) => reason);
  };
  const firewall = problem('ServiceProblem', 'NoReply');
  assert.deepEqual(reasons('i/o timeout', firewall), ['ServicesUnreachable']);
  assert.deepEqual(reasons('connection refused', firewall), ['ServicesUnreachable', 'ProbeFails']);
  assert.deepEqual(reasons('i/o timeout'), ['ProbeFails']);
});

test('a cluster that runs without DNS harms no application', async () => {
  const addressed = make('Node', 'a', {
    status: { ...ready('True'), addresses: [{ type: 'InternalIP', address: '192.0.2.1' }] },
  });
  const client = clientOf([ingress, ...backend, addressed]);
  assert.equal((await diagnoseCluster(client)).findings[0]?.reason, 'MissingClusterDns');
  assert.deepEqual(await narrowAnswers(client), Array(4).fill([]));
});

const withoutGateway = cluster({ gateway: { b: false }, b: stopped('gateway-1') });

test('a stopped gateway harms neither a workload, nor a release, nor the Ingress of another controller', async () => {
  const client = clientOf(withoutGateway);
  assert.deepEqual(causesOf(await diagnose(client, resourceTypes.statefulSets, set, withTraffic)), []);
  assert.deepEqual(causesOf(await diagnose(client, resourceTypes.ingresses, ingress)), []);

  const other = make('Ingress', 'other', { spec: { ingressClassName: 'nginx' } });
  const withClass = clientOf([...withoutGateway, make('IngressClass', 'nginx', { spec: { controller: 'example.com/nginx' } })]);
  assert.deepEqual(causesOf(await diagnose(withClass, resourceTypes.ingresses, other, withTraffic)), []);
});

test("a route depends on its Gateway's processes, and that Gateway's Service is no second problem", () => {
  const objects = [
    make('Gateway', 'edge', { spec: {} }),
    make('HTTPRoute', 'api', { spec: { parentRefs: [{ name: 'edge' }] } }),
    make('Service', 'gateway-edge', { spec: { ports: [{ port: 80 }] } }, { labels: { 'flotilla.local/gateway-uid': 'edge' } }),
  ];
  const findings = analyseCluster(viewOf([...withoutGateway, ...objects]));
  assert.deepEqual(causesOf({ findings }), ['On node b, gateway-1 is stopped']);
  assert.ok(findings[0]?.affected.some(({ kind }) => kind === 'HTTPRoute'));
});

test('a user learns only what RBAC lets them read, and is told what was not checked', async () => {
  const forbidding = (hidden: RegExp) =>
    clientOf(withoutGateway, (path) => {
      if (hidden.test(path)) throw statusErrors.forbidden(undefined, '', 'no');
    });
  const ask = (client: ApiClient) => diagnose(client, resourceTypes.ingresses, ingress, withTraffic);

  const ofTenant = await ask(forbidding(/^(?!.*\/namespaces\/default\/)/));
  assert.deepEqual(ofTenant.findings, []);
  assert.match(ofTenant.skipped.join('\n'), /^the gateway and cluster DNS: /m);

  const ofViewer = await ask(forbidding(/nodes|ingressclasses/));
  assert.deepEqual(causesOf(ofViewer), ['The gateway is down: Service gateway has no ready endpoints']);
  assert.doesNotMatch(JSON.stringify(ofViewer), /gateway-1|node b/i);
});

test("a namespace's report names no object of another one that shares the fault", async () => {
  const foreign = make('Ingress', 'foreign', { spec: {} }, { namespace: 'other' });
  const client = clientOf([...withoutGateway, foreign]);
  assert.match(JSON.stringify(await diagnoseCluster(client)), /foreign/);
  assert.doesNotMatch(JSON.stringify(await diagnoseCluster(client, { namespace: 'default' })), /foreign/);
});

test("what only the supervisor knows of an add-on's process becomes the fix for its outage", async () => {
  const report = await diagnoseCluster(clientOf(cluster({ dns: { b: false } })));
  const { findings } = withHostProblems(report, [{ host: 'b', address: undefined, clauses: ['dns-1 is stopped'] }]);
  assert.deepEqual(
    findings.map(({ fix }) => fix.command),
    ['flotilla start dns-1'],
  );
});
