import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayControllerName, type Persisted, resourceTypes, statusErrors } from '@flotilla/api';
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
const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
const ingress = make('Ingress', 'shop', { spec: { ingressClassName: 'flotilla', defaultBackend } }, marked);
const ingressClass = make('IngressClass', 'flotilla', { spec: { controller: gatewayControllerName } });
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
  return [ingress, ingressClass, ...backend, ...nodes, ...addon('gateway', gateway), ...addon('kube-dns', dns)];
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
  const client = clientOf([ingress, ingressClass, ...backend, addressed]);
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
    make('GatewayClass', 'flotilla', { spec: { controllerName: gatewayControllerName } }),
    make('Gateway', 'edge', { spec: { gatewayClassName: 'flotilla' } }),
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
  const foreign = make('Ingress', 'foreign', { spec: { ingressClassName: 'flotilla' } }, { namespace: 'other' });
  const client = clientOf([...withoutGateway, foreign]);
  assert.match(JSON.stringify(await diagnoseCluster(client)), /foreign/);
  assert.doesNotMatch(JSON.stringify(await diagnoseCluster(client, { namespace: 'default' })), /foreign/);
});

test('a stopped gateway does not harm an Ingress or a Gateway whose class does not exist', () => {
  const others = [
    make('Ingress', 'other', { spec: {} }, { annotations: { 'kubernetes.io/ingress.class': 'traefik' } }),
    make('Gateway', 'other', { spec: { gatewayClassName: 'traefik' } }),
  ];
  const [outage] = analyseCluster(viewOf([...withoutGateway, ...others]));
  const names = outage?.affected.map(({ name }) => name);
  assert.deepEqual([names?.includes('shop'), names?.includes('other')], [true, false]);
});

test("a node's disk is read only for a pod that is not ready, or under DiskPressure", async () => {
  const paths: string[] = [];
  await narrowAnswers(clientOf(cluster({}), (path) => paths.push(path)));
  assert.doesNotMatch(paths.join(), /stats/);

  const disk = () => ({ availableBytes: 0, capacityBytes: 2 ** 30 });
  const reasons = (...objects: Persisted[]) => analyseCluster(viewOf(objects, { disk }), 'default').map(({ reason }) => reason);
  assert.ok(reasons(node('n'), podWith({})).includes('DiskFull'));
  assert.deepEqual(reasons(node('n', problem('DiskPressure', '')), podWith({}, { ready: true })), ['DiskPressure']);
});

test("an application has the problems of each of its objects, and not those of another namespace's with its name", async () => {
  const target = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'typo' };
  const autoscaler = make('HorizontalPodAutoscaler', 'web', { spec: { scaleTargetRef: target } }, marked);
  const foreign = make('Deployment', 'x', { spec: { replicas: 0 } }, { annotations: { 'flotilla.local/application': 'b/shop' } });
  const client = clientOf([foreign, ...cluster({}), autoscaler, ...addon('metrics-server', { b: false })]);
  const report = await diagnoseApplication(client, { namespace: 'default', name: 'shop' });
  assert.match(report?.findings[0]?.cause ?? '', /^The metrics API is down/);
  assert.match(report?.summary ?? '', /found for application shop \(namespace default\)\.$/);
});

test("what only the supervisor knows of an add-on's processes replaces its outage", async () => {
  const report = await diagnoseCluster(clientOf(cluster({ dns: { b: false, c: false } })), { namespace: 'default' });
  const stoppedOn = { b: 'dns-1', c: 'dns-2', d: 'scheduler-1' };
  const hosts = Object.entries(stoppedOn).map(([host, name]) => ({ host, address: undefined, clauses: [`${name} is stopped`] }));
  const { summary, findings } = withHostProblems(report, hosts, false);
  assert.equal(summary, '2 problems found in namespace default.');
  assert.deepEqual(causesOf({ findings }), ['On host c, dns-2 is stopped', 'On host b, dns-1 is stopped']);
  for (const { reason, evidence, chain, affected } of findings) {
    assert.deepEqual([reason, chain[0]?.kind, affected[0]?.kind], ['ProcessProblem', 'Ingress', 'Ingress']);
    assert.match(evidence[0] ?? '', /^Cluster DNS is down/);
  }
});
