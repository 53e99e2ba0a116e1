import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hostOfAddress, type Ingress, type Persisted, type Service } from '@flotilla/api';
import { stored } from '../testing/objects.ts';
import { type Entrance, ingressAddresses, routeAddresses, type SiteAddress, serviceAddresses } from './addresses.ts';
import { pagesOf } from './judge-page.ts';
import { olderGatewayWarnings, withRequirement } from './requirements.ts';

const local: Entrance = { kind: 'local', nodeAddress: '127.0.0.1' };
const compose: Entrance = { kind: 'compose', nodeAddress: '127.0.0.1' };
const machines: Entrance = { kind: 'machines', nodeAddress: '203.0.113.11' };
const dns: Readonly<Record<string, readonly string[] | undefined>> = {
  'new.test': [],
  'parked.test': ['198.51.100.7'],
  'unknown.test': undefined,
};
const ownComputer =
  'a browser takes this name for its own computer, so visitors need a domain or an IP address as the site; this URL needs a tunnel to';
const shown = (entrance: Entrance, addresses: readonly SiteAddress[] | undefined) =>
  addresses &&
  Promise.all(addresses.map((one) => withRequirement(one, entrance, async (name) => (name in dns ? dns[name] : [one.address]))));
const servedAt = (ip: string, ...ports: number[]) => ({
  loadBalancer: { ingress: [{ ip, ports: ports.map((port) => ({ port })) }] },
});

test('an Ingress is shown where its user reaches it', async () => {
  const urls = (host: string, status: object, entrance: Entrance) =>
    shown(entrance, ingressAddresses(stored('Ingress', { spec: { rules: [{ host }] }, status }) as Persisted<Ingress>, entrance));
  const inDocker = servedAt('172.31.240.21', 30_081, 30_082);

  assert.deepEqual(await urls('shop.localhost', inDocker, compose), ['http://shop.localhost:30081/']);
  assert.deepEqual(await urls('', inDocker, compose), ['http://127.0.0.1:30081/']);
  assert.deepEqual(await urls('shop.test', servedAt('127.0.0.1', 30_081, 30_082), local), [
    'http://shop.test:30081/ (the name must resolve to 127.0.0.1)',
  ]);
  assert.deepEqual(await urls('shop.test', servedAt('203.0.113.11'), machines), ['http://shop.test/']);
  assert.deepEqual(await urls('shop.localhost', servedAt('203.0.113.11'), machines), [
    `http://shop.localhost/ (${ownComputer} 203.0.113.11)`,
  ]);
  assert.equal(await urls('shop.test', {}, machines), undefined);
});

test('a Service is shown at its node ports, or at its load balancer', async () => {
  const ports = [
    { port: 80, nodePort: 30_001 },
    { port: 5432, nodePort: 30_002 },
    { port: 53, nodePort: 30_003, protocol: 'UDP' },
  ];
  const urls = async (type: string, status: object, entrance: Entrance) => {
    const service = stored('Service', { spec: { type, ports }, status }) as Persisted<Service>;
    return (await shown(entrance, serviceAddresses(service, entrance)))?.join(' ');
  };

  assert.equal(
    await urls('NodePort', {}, machines),
    'http://203.0.113.11:30001/ tcp://203.0.113.11:30002 udp://203.0.113.11:30003',
  );
  assert.equal(
    await urls('LoadBalancer', servedAt('2001:db8::1'), machines),
    'http://[2001:db8::1]/ tcp://[2001:db8::1]:5432 udp://[2001:db8::1]:53',
  );
  assert.match((await urls('LoadBalancer', servedAt('172.31.240.21'), compose)) ?? '', /^http:\/\/127.0.0.1:30001\/ /);
  assert.equal(await urls('LoadBalancer', {}, local), undefined);
});

test("a published port's scheme follows the container's port too", () => {
  const ports = [443, 9443, 993, 22, 3000].map((targetPort) => ({ port: 1_234, targetPort }));
  const service = stored('Service', { spec: { type: 'LoadBalancer', ports }, status: servedAt('203.0.113.11') });
  const schemes = serviceAddresses(service as Persisted<Service>, machines)?.map(({ url }) => url.split(':')[0]);
  assert.deepEqual(schemes, ['https', 'https', 'tcp', 'tcp', 'http']);
});

test('a route is shown at the listeners that take its names, by HTTPS if there is one', async () => {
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

  assert.deepEqual(await urls('www.shop.test', 'Distinct', machines), ['https://www.shop.test/']);
  assert.deepEqual(await urls('www.shop.test', 'Distinct', machines, { sectionName: 'http' }), ['http://www.shop.test/']);
  assert.deepEqual(await urls('shop.localhost', 'SharedAndOwn', local), ['http://shop.localhost:30081/']);
  assert.deepEqual(await urls('shop.localhost', 'OwnService', local), [`http://shop.localhost/ (${ownComputer} 127.9.0.1)`]);
});

const ingressOf = (host: string | undefined, status: object) =>
  stored('Ingress', { spec: { rules: [{ host, http: { paths: [{ path: '/api' }] } }] }, status }) as Persisted<Ingress>;

test('on machines, a release says whether a name leads there', async () => {
  const url = async (host: string) =>
    (await shown(machines, ingressAddresses(ingressOf(host, servedAt('203.0.113.11')), machines)))?.[0];
  assert.equal(
    await url('new.test'),
    'http://new.test/ (the name does not resolve yet; it needs a DNS record that leads to 203.0.113.11)',
  );
  assert.equal(
    await url('parked.test'),
    'http://parked.test/ (the name resolves to 198.51.100.7, which must lead to 203.0.113.11)',
  );
  assert.equal(await url('unknown.test'), 'http://unknown.test/');
});

test('a site under an address is visited there only if that is known to be a machine of the cluster', async () => {
  const vm: Entrance = { kind: 'machines', nodeAddress: '10.0.0.5', apiHost: '203.0.113.11' };
  const site = async (address: string) => {
    const ingress = ingressOf(hostOfAddress(address), { loadBalancer: { ingress: [{ ip: '10.0.0.5' }, { ip: '2001:db8::1' }] } });
    const addresses = ingressAddresses(ingress, vm) ?? [];
    return [
      ...((await shown(vm, addresses)) ?? []),
      ...pagesOf(ingress, addresses).map((page) => `${page.url} at ${page.address}`),
    ];
  };
  assert.deepEqual(await site('203.0.113.11'), ['http://203.0.113.11/', 'http://203.0.113.11/api at 203.0.113.11']);
  assert.deepEqual(await site('2001:db8::1'), ['http://[2001:db8::1]/', 'http://[2001:db8::1]/api at 2001:db8::1']);
  assert.deepEqual(await site('10.0.0.55'), [
    'http://10.0.0.55/ (the address must lead to 10.0.0.5, as the public address of a cloud VM does)',
    'http://10.0.0.55/api at 10.0.0.5',
  ]);
});

test('a site under an address names the nodes that cannot serve it', () => {
  const [byAddress, byName] = [ingressOf(hostOfAddress('203.0.113.11'), {}), ingressOf('shop.test', {})];
  const mixed = { ...machines, olderNodes: ['vm2'] };
  assert.match(olderGatewayWarnings(byAddress, mixed).join(), /203\.0\.113\.11\. Upgrade these nodes: vm2$/);
  assert.deepEqual([...olderGatewayWarnings(byName, mixed), ...olderGatewayWarnings(byAddress, machines)], []);
});
