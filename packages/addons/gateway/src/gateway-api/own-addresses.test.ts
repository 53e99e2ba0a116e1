import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectTcp, createServer } from 'node:net';
import { after, before, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { type EndpointSlice, kinds, type Persisted, type Service } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { define, gatewayDefinitions as definitions } from '../testing/gateway-definitions.js';
import { TestGateway } from '../testing/test-gateway.js';
import { serviceNameOf } from './own-service.js';
import type { Gateway } from './types.js';

let gateway: TestGateway;
let nextNodePort = 30_100;

const http = { name: 'http', port: 80, protocol: 'HTTP' };
const storage = () => gateway.cluster.storage;
const gatewayOf = (name: string) => storage().get(definitions.gateways, 'default', name) as unknown as Persisted<Gateway>;
const serviceOf = (name: string) => storage().get(kinds.services, 'default', serviceNameOf(gatewayOf(name))) as Service;
const sliceOf = (name: string) => storage().get(kinds.endpointSlices, 'default', serviceNameOf(gatewayOf(name))) as EndpointSlice;
const conditionOf = (name: string, type: string) => gatewayOf(name).status?.conditions?.find((one) => one.type === type);
const hasPlacement = (name: string, reason: string) =>
  eventually(`${name} is ${reason}`, () => conditionOf(name, 'flotilla.local/SharedAddress')?.reason === reason);

/** Creates a Gateway whose only route redirects to a host with the Gateway's name. */
function addGateway(name: string, listeners: readonly object[], more: object = {}): void {
  const metadata = { name, uid: `uid-${name}`, namespace: 'default', generation: 1, creationTimestamp: new Date().toISOString() };
  const object = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'Gateway', metadata, ...more };
  storage().put(definitions.gateways, { ...object, spec: { gatewayClassName: 'flotilla', listeners } } as Gateway);
  const filters = [{ type: 'RequestRedirect', requestRedirect: { hostname: `${name}.test` } }];
  storage().create(definitions.routes, 'default', { metadata: { name }, spec: { parentRefs: [{ name }], rules: [{ filters }] } });
}

function annotate(name: string, value: string): void {
  const current = gatewayOf(name);
  const metadata = { ...current.metadata, annotations: { 'flotilla.local/address': value } };
  storage().put(definitions.gateways, { ...current, metadata });
}

/**
 * Assigns node ports to a Gateway's Service, as a real API server would.
 * @returns the local port on which the gateway serves the first Service port
 */
async function allocate(name: string): Promise<number> {
  const service = await eventually('the Service exists', () => serviceOf(name) ?? false);
  const ports = (service.spec.ports ?? []).map((port) => ({ ...port, nodePort: nextNodePort++ }));
  storage().put(kinds.services, { ...service, spec: { ...service.spec, ports } });
  const port = (ports[0]?.nodePort ?? 0) - 16_384;
  await eventually('the slice has the port', () => sliceOf(name).ports?.[0]?.port === port);
  return port;
}

const locationAt = (port: number, host = 'any.test') =>
  eventually('it redirects', async () => (await gateway.get(host, '/', { port, agent: false })).headers.location ?? false);

function setProcesses(...ready: boolean[]): void {
  storage().put(kinds.endpointSlices, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'gateway', namespace: 'kube-system' },
    addressType: 'IPv4',
    endpoints: ready.map((one, i) => ({ addresses: [`10.0.0.${i + 1}`], conditions: { ready: one } })),
  });
}

before(async () => {
  gateway = await TestGateway.start(define);
  setProcesses(true, true);
  storage().create(definitions.classes, '', {
    metadata: { name: 'flotilla' },
    spec: { controllerName: 'flotilla.local/gateway' },
  });
  addGateway('first', [http]);
  await hasPlacement('first', 'Distinct');
});
after(() => gateway.stop());

test('a second Gateway for the same port and hostname gets its own Service, address and routes', async () => {
  addGateway('another', [http]);
  const port = await allocate('another');
  assert.equal(await locationAt(port), 'http://another.test/');
  assert.equal(await locationAt(8_080), 'http://first.test/');
  assert.equal(serviceOf('another').metadata.ownerReferences?.[0]?.uid, 'uid-another');
  await eventually('the node port is reported', () =>
    assert.match(conditionOf('another', 'Programmed')?.message ?? '', /no load balancer address; .* 30100 for port 80$/),
  );
  storage().put(kinds.services, { ...serviceOf('another'), status: { loadBalancer: { ingress: [{ ip: '192.0.2.7' }] } } });
  await eventually('it is programmed', () => conditionOf('another', 'Programmed')?.status === 'True');
  assert.deepEqual(gatewayOf('another').status?.addresses, [{ type: 'IPAddress', value: '192.0.2.7' }]);
});

test("a Gateway's endpoints follow the health of the gateway processes", async () => {
  setProcesses(true, false);
  const readiness = () => sliceOf('another').endpoints.map(({ conditions }) => conditions?.ready);
  await eventually('the second one is unready', () => assert.deepEqual(readiness(), [true, false]));
});

test('a Gateway listener on a non-default port is served, and its redirects keep that port', async () => {
  addGateway('high', [{ ...http, port: 8_000 }]);
  assert.equal(await locationAt(await allocate('high')), 'http://high.test:8000/');
});

test('a certificate is served only on the address of its Gateway', async () => {
  const data = gateway.certificate('private', 'private.test');
  storage().create(kinds.secrets, 'default', { metadata: { name: 'private' }, type: 'kubernetes.io/tls', data });
  addGateway('secure', [{ name: 'https', port: 9_443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'private' }] } }]);
  const subjectAt = async (port: number) => {
    const socket = connectTls({ host: gateway.host, port, servername: 'private.test', rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return subject.CN;
  };
  assert.equal(await subjectAt(await allocate('secure')), 'private');
  assert.equal(await subjectAt(8_443), 'gateway');
});

test('a Gateway whose address was published by an earlier release keeps sharing the Ingress address until it is annotated', async () => {
  addGateway('old', [{ ...http, hostname: 'legacy.test' }], { status: { addresses: [{ value: '192.0.2.1' }] } });
  await hasPlacement('old', 'Merged');
  await eventually('it is served', async () => (await locationAt(8_080, 'legacy.test')) === 'http://old.test/');
  annotate('old', 'own');
  const port = await allocate('old');
  assert.equal(await locationAt(8_080, 'legacy.test'), 'http://first.test/');
  annotate('old', 'shared');
  await eventually('the port is closed', () => assert.rejects(once(connectTcp(port, gateway.host).end(), 'connect')));
  await eventually(
    'the Service is deleted',
    () =>
      !storage()
        .list(kinds.services, 'default')
        .some(({ metadata }) => metadata.name?.includes('-old-')),
  );
});

test('a local port that is in use is reported on its Gateway', async (t) => {
  const blocker = createServer().listen(nextNodePort - 16_384, gateway.host);
  t.after(() => blocker.close());
  addGateway('blocked', [http]);
  await allocate('blocked');
  await eventually('the cause is reported', () => assert.match(conditionOf('blocked', 'Programmed')?.message ?? '', /in use/));
});

test('a Gateway keeps its own address after the conflicting one is deleted', async () => {
  storage().delete(definitions.gateways, 'default', 'first', {});
  await eventually('the route is gone', async () => (await gateway.get('any.test')).code === 404);
  assert.equal(await locationAt(30_100 - 16_384), 'http://another.test/');
});
