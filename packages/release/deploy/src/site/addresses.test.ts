import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ingress, Persisted, Service } from '@flotilla/api';
import { stored } from '../testing/objects.ts';
import {
  type Entrance,
  ingressAddresses,
  routeAddresses,
  type SiteAddress,
  serviceAddresses,
  withResolutionNote,
} from './addresses.ts';

const local: Entrance = { kind: 'local', nodeAddress: '127.0.0.1' };
const compose: Entrance = { kind: 'compose', nodeAddress: '127.0.0.1' };
const machines: Entrance = { kind: 'machines', nodeAddress: '203.0.113.11' };
const shown = (entrance: Entrance, addresses: readonly SiteAddress[] | undefined) =>
  addresses?.map((one) => withResolutionNote(one, entrance));
const servedAt = (ip: string, ...ports: number[]) => ({
  loadBalancer: { ingress: [{ ip, ports: ports.map((port) => ({ port })) }] },
});

test('an Ingress is shown where its user reaches it', () => {
  const urls = (host: string, status: object, entrance: Entrance) =>
    shown(entrance, ingressAddresses(stored('Ingress', { spec: { rules: [{ host }] }, status }) as Persisted<Ingress>, entrance));
  const inDocker = servedAt('172.31.240.21', 30_081, 30_082);

  assert.deepEqual(urls('shop.localhost', inDocker, compose), ['http://shop.localhost:30081/']);
  assert.deepEqual(urls('', inDocker, compose), ['http://127.0.0.1:30081/']);
  assert.deepEqual(urls('shop.test', servedAt('127.0.0.1', 30_081, 30_082), local), [
    'http://shop.test:30081/ (the name must resolve to 127.0.0.1)',
  ]);
  assert.deepEqual(urls('shop.test', servedAt('203.0.113.11'), machines), ['http://shop.test/']);
  assert.deepEqual(urls('shop.localhost', servedAt('203.0.113.11'), machines), [
    'http://shop.localhost/ (the name must resolve to 203.0.113.11)',
  ]);
  assert.equal(urls('shop.test', {}, machines), undefined);
});

test('a Service is shown at its node ports, or at its load balancer', () => {
  const ports = [
    { port: 80, nodePort: 30_001 },
    { port: 5432, nodePort: 30_002 },
    { port: 53, nodePort: 30_003, protocol: 'UDP' },
  ];
  const urls = (type: string, status: object, entrance: Entrance) =>
    shown(entrance, serviceAddresses(stored('Service', { spec: { type, ports }, status }) as Persisted<Service>, entrance))?.join(
      ' ',
    );

  assert.equal(urls('NodePort', {}, machines), 'http://203.0.113.11:30001/ tcp://203.0.113.11:30002 udp://203.0.113.11:30003');
  assert.equal(
    urls('LoadBalancer', servedAt('2001:db8::1'), machines),
    'http://[2001:db8::1]/ tcp://[2001:db8::1]:5432 udp://[2001:db8::1]:53',
  );
  assert.match(urls('LoadBalancer', servedAt('172.31.240.21'), compose) ?? '', /^http:\/\/127.0.0.1:30001\/ /);
  assert.equal(urls('LoadBalancer', {}, local), undefined);
});

test("a published port's scheme follows the container's port too", () => {
  const ports = [443, 9443, 993, 22, 3000].map((targetPort) => ({ port: 1_234, targetPort }));
  const service = stored('Service', { spec: { type: 'LoadBalancer', ports }, status: servedAt('203.0.113.11') });
  const schemes = serviceAddresses(service as Persisted<Service>, machines)?.map(({ url }) => url.split(':')[0]);
  assert.deepEqual(schemes, ['https', 'https', 'tcp', 'tcp', 'http']);
});

test('a route is shown at the listeners that take its names, by HTTPS if there is one', () => {
  const listeners = [
    { name: 'http', port: 80, protocol: 'HTTP' },
    { name: 'https', port: 443, protocol: 'HTTPS', hostname: '*.shop.test' },
  ];
  const urls = (host: string, reason: string, entrance: Entrance, parent = {}) => {
    const status = { addresses: [{ value: '127.9.0.1' }], conditions: [{ type: 'flotilla.local/SharedAddress', reason }] };
    return shown(
      entrance,
      routeAddresses(
        stored('HTTPRoute', { spec: { hostnames: [host] } }),
        parent,
        stored('Gateway', { spec: { listeners }, status }),
        entrance,
      ),
    );
  };

  assert.deepEqual(urls('www.shop.test', 'Distinct', machines), ['https://www.shop.test/']);
  assert.deepEqual(urls('www.shop.test', 'Distinct', machines, { sectionName: 'http' }), ['http://www.shop.test/']);
  assert.deepEqual(urls('shop.localhost', 'SharedAndOwn', local), ['http://shop.localhost:30081/']);
  assert.deepEqual(urls('shop.localhost', 'OwnService', local), ['http://shop.localhost/ (the name must resolve to 127.9.0.1)']);
});
