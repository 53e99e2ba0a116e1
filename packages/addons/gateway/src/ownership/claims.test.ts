import assert from 'node:assert/strict';
import { test } from 'node:test';
import { first, second, World } from '../testing/ownership-world.js';
import { Ownership, type SharedClaim } from './ownership.js';

const host = 'a.shop.test';
const wildcard = '*.shop.test';
const token = '/.well-known/acme-challenge/token';
const root = { path: { value: '/' } };
const http = { name: 'http', protocol: 'HTTP', port: 80, hostname: host };
const newWorld = (needsConsent = true) => Object.assign(new World(), { needsConsent });
const verifying = (secret: string) => ({ annotations: { 'auth-tls-secret': secret } });
const ownerOf = (world: World, name = host) => world.hostnames.records.get(name)?.namespace;

function gatewayWith(world: World, namespace: string, address: 'own' | 'shared', listener: object) {
  return world.put(
    'Gateway',
    namespace,
    'web',
    { gatewayClassName: 'ours', listeners: [listener] },
    { 'flotilla.local/address': address },
  );
}

test('a listener that is not accepted claims nothing, and neither do its routes', async () => {
  const world = newWorld();
  await gatewayWith(world, first, 'shared', { ...http, port: 8_080 });
  await world.route(first, host, root);
  assert.equal(ownerOf(world), undefined);
});

test('among trusted namespaces, a Gateway with its own address takes nothing on the shared one', async () => {
  const world = newWorld(false);
  await gatewayWith(world, first, 'own', { ...http, protocol: 'HTTPS', port: 443, tls: { certificateRefs: [{ name: 'tls' }] } });
  const site = await world.ingress(second, 'site', host, '/', { tls: [host] });
  assert.deepEqual([world.serving(host, '/'), world.notices(site)], [second, []]);
});

test("a Gateway with its own address is not restricted by the shared address's owners", async () => {
  const world = newWorld(false);
  await world.gateway(first, host, ['HTTPS']);
  await world.ingress(first, 'site', host, '/shop');
  await gatewayWith(world, second, 'own', { ...http, hostname: wildcard });
  for (const [name, match] of [
    [host, { path: { value: token } }],
    [wildcard, root],
  ] as const) {
    const route = await world.route(second, name, match);
    assert.deepEqual([world.notices(route), world.notices(route, 'tolerated')], [[], []]);
  }
});

for (const [protocol, expected] of [
  ['HTTP', second],
  ['HTTPS', first],
] as const) {
  test(`a guest's certificate is ${expected === second ? 'served' : 'refused'} on the host of an ${protocol} listener`, async () => {
    const world = newWorld();
    await world.gateway(first, host, [protocol], 'All');
    const guest = await world.ingress(second, 'blog', host, '/blog', { tls: [host] });
    assert.deepEqual([world.certifying(host), world.notices(guest).length], [expected, expected === second ? 0 : 1]);
  });
}

for (const needsConsent of [true, false]) {
  test(`a listener without a hostname reserves those of its routes ${needsConsent ? 'with' : 'without'} consent`, async () => {
    const world = newWorld(needsConsent);
    await world.gateway(first, '', ['HTTP']);
    await world.route(first, host, root);
    const guest = await world.ingress(second, 'blog', host, '/blog');
    assert.deepEqual([world.serving(host, '/blog'), world.notices(guest, 'tolerated')], [first, []]);
    assert.match(world.notices(guest).join(), /belongs to Gateway "shop\/web".*allowedRoutes$/);
  });
}

for (const [title, paths] of [
  ['an exact path', [{ type: 'Exact', value: '/login' }]],
  ['a prefix among the challenges', [{ type: 'PathPrefix', value: token }]],
  ['a challenge beside a site', [{ type: 'Exact', value: token }, { value: '/' }]],
  ['no valid path', [{ type: 'Glob', value: '/*' }]],
] as const) {
  test(`a route with ${title} is no solver, and owns its host`, async () => {
    const world = newWorld();
    await world.gateway(first, '', ['HTTP']);
    const rules = paths.map((path) => ({ matches: [{ path }] }));
    await world.put('HTTPRoute', first, 'web', { parentRefs: [{ name: 'web' }], hostnames: [host], rules });
    assert.equal(ownerOf(world), first);
  });
}

test('a certificate keeps the ownership of its host alive, but not that of a wildcard', async () => {
  const world = newWorld();
  await world.ingress(first, 'site', wildcard, '/');
  await world.ingress(first, 'site', 'c.test', '/', { tls: [wildcard, 'd.test'] });
  assert.deepEqual(world.hostnames.records.get(wildcard), { namespace: first, unusedSinceMs: 0 });
  assert.deepEqual(world.hostnames.records.get('d.test'), { namespace: first });
});

test("a host's client certificates are those of its owner's first Ingress that requires any", async () => {
  const world = newWorld();
  const secret = () => world.configuration.hostClientAuth('https', host)?.secret;
  const open = await world.ingress(first, 'a', host, '/', { guests: '*' });
  const guest = await world.ingress(second, 'guest', host, '/guest', verifying('ca'));
  assert.equal(secret(), undefined);

  const staff = await world.ingress(first, 'b', host, '/staff', verifying('staff'));
  const partners = await world.ingress(first, 'c', host, '/partners', verifying('partners'));
  assert.equal(secret(), 'shop/staff');
  assert.deepEqual([world.notices(open), world.notices(staff)], [[], []]);
  for (const closed of [guest, partners]) assert.match(world.notices(closed).join(), /a host has one auth-tls-secret/);
});

test('a host still requires client certificates after an unrelated Ingress is deleted', async () => {
  const world = newWorld();
  await world.ingress(first, 'site', host, '/', verifying('ca'));
  await world.ingress(second, 'other', 'c.test', '/');
  await world.delete('Ingress', second, 'other');
  assert.equal(world.configuration.hostClientAuth('https', host)?.secret, 'shop/ca');
});

test("a wildcard's client certificates apply to the hosts that have no rules of their own", async () => {
  const world = newWorld();
  await world.ingress(first, 'a', '', '/');
  await world.ingress(first, 'b', wildcard, '/', verifying('ca'));
  await world.ingress(first, 'c', host, '/', { tls: ['b.shop.test'] });
  const secrets = [host, 'b.shop.test'].map((name) => world.configuration.hostClientAuth('https', name)?.secret);
  assert.deepEqual(secrets, [undefined, 'shop/ca']);
});

for (const needsConsent of [true, false]) {
  test(`${needsConsent ? 'with' : 'without'} consent, a claim updates the events of only the Ingresses that it can affect`, async () => {
    const world = newWorld(needsConsent);
    const hosts = { same: host, sibling: 'b.shop.test', far: 'c.test', rest: '', wild: '*.example' };
    for (const [name, own] of Object.entries(hosts)) await world.ingress(first, name, own, '/', { tls: [`${name}.other`] });
    const affectedBy = async (change: () => Promise<unknown>) => {
      world.changedIngresses.clear();
      await change();
      return Object.keys(hosts).filter((name) => world.changedIngresses.has(`${first}/${name}`));
    };
    const claiming = (...tls: string[]) => affectedBy(() => world.ingress(second, 'new', 'new.test', '/', { tls }));

    const fallbacks = needsConsent ? [] : ['rest', 'wild'];
    assert.deepEqual(await claiming(host), ['same', ...fallbacks]);
    assert.deepEqual(await claiming(wildcard, '*.unused'), ['same', 'sibling', ...fallbacks]);
    assert.deepEqual(await affectedBy(() => world.sync({ 'c.test': second })), ['far', ...fallbacks]);
    assert.deepEqual(await affectedBy(() => world.sync()), []);
  });
}

for (const [needsConsent, kind, otherKind] of [
  [true, 'rejected', 'tolerated'],
  [false, 'tolerated', 'rejected'],
] as const) {
  test(`a path or solver that lacks ${needsConsent ? 'required' : 'optional'} consent is reported only as ${kind}`, async () => {
    const world = newWorld(needsConsent);
    await world.ingress(first, 'site', host, '/shop');
    for (const path of ['/blog', token]) {
      const guest = await world.ingress(second, 'guest', host, path);
      assert.deepEqual([world.notices(guest, kind).length, world.notices(guest, otherKind)], [1, []]);
      assert.equal(world.serving(host, path), needsConsent ? undefined : second);
    }
    const fallback = await world.ingress(second, 'guest', '', '/');
    assert.equal(world.notices(fallback, 'tolerated').length, needsConsent ? 0 : 1);
  });
}

test('a cluster that keeps unowned hostnames records nothing, and reports no solver', async () => {
  const world = Object.assign(newWorld(), { isEnforced: false });
  await world.ingress(first, 'site', host, '/', { tls: [host] });
  const solver = await world.ingress(second, 'solver', host, token);
  await world.ingress(second, 'site', host, '/');
  assert.deepEqual([world.records.data, ownerOf(world)], [{}, undefined]);
  assert.deepEqual([world.notices(solver), world.notices(solver, 'tolerated')], [[], []]);
});

test('a gateway adopts the order of claims that another gateway has recorded', async () => {
  const [witness, late] = [newWorld(false), Object.assign(newWorld(false), { isEnforced: false })];
  for (const world of [witness, late]) for (const namespace of [first, second]) await world.ingress(namespace, 'site', host, '/');
  late.isEnforced = true;
  assert.equal(late.serving(host, '/'), second);
  late.records.data = witness.records.data;
  await late.sync();
  assert.equal(late.serving(host, '/'), first);
});

test('a guest cannot take a path by turning its older canary into a rule', async () => {
  const world = newWorld(false);
  await world.ingress(second, 'site', host, '/api', { annotations: { canary: 'true' } });
  world.seconds++;
  await world.ingress(first, 'site', host, '/api');
  await world.ingress(second, 'site', host, '/api');
  assert.equal(world.serving(host, '/api'), first);
});

test('a guest cannot take a path by turning its older prefix into a regular expression', async () => {
  const world = newWorld(false);
  const annotations = { 'use-regex': 'true' };
  await world.ingress(second, 'site', host, '/api.*');
  world.seconds++;
  await world.ingress(first, 'site', host, '/api');
  await world.ingress(second, 'site', host, '/api.*', { annotations });
  assert.equal(world.serving(host, '/api'), first);
});

test('the order of paths that an earlier release has recorded still applies', async () => {
  const world = newWorld(false);
  const older = await world.ingress(second, 'site', host, '/api');
  world.seconds++;
  await world.ingress(first, 'site', host, '/api');
  world.records.set(older.metadata.uid, `${host}\tVRiQYb_CeNzGzVFj\t1970-01-01T00:00:01.000Z ~000000001`);
  await world.restart();
  assert.equal(world.serving(host, '/api'), first);
});

test("a route of the owner's Gateway comes before the older Ingress of a guest", async () => {
  const world = newWorld();
  await world.gateway(first, host, ['HTTP'], 'All');
  await world.ingress(second, 'site', host, '/');
  world.seconds++;
  await world.route('team', host, root, first);
  assert.equal(world.serving(host, '/'), 'team');
});

test('among trusted namespaces, a newer Ingress does not take the path of a route', async () => {
  const world = newWorld(false);
  await world.gateway(first, host, ['HTTP'], 'All');
  await world.route(first, host, root);
  await world.ingress(second, 'site', host, '/');
  assert.equal(world.serving(host, '/'), first);
});

/** The ownership of one source, whose objects claim the host in this order. Each has its namespace as its UID. */
function ownershipOf(uses: Readonly<Record<string, SharedClaim['use']>>) {
  const ages = { data: {}, set() {} };
  const hostnames = { records: new Map() };
  const ownership = new Ownership({ ages, hostnames, isEnforced: () => true, needsConsent: () => true });
  const claims = Object.entries(uses).map(([namespace, use], index) => {
    return { host, use, kind: 'Gateway', namespace, name: 'web', uid: namespace, age: `${index} `, admits: () => true };
  });
  ownership.update(new Map([['', { uids: Object.keys(uses), rules: [], claims }]]), true);
  return { ownership, ages, hostnames };
}

test('a host gets certificates only from its owner and from the guests that name one for it', () => {
  const { ownership } = ownershipOf({ shop: 'rules', blog: 'certificate', wiki: 'rules', docs: 'certificate' });
  assert.deepEqual(ownership.certificateSources(host), ['blog', 'docs', 'shop']);
  assert.deepEqual(ownership.certificateSources('free.test'), []);
});

test('no owners are planned from records that have not been applied yet', () => {
  const { ownership, hostnames } = ownershipOf({ shop: 'rules' });
  hostnames.records = new Map([[host, { namespace: 'blog' }]]);
  assert.equal(ownership.recordFacts(hostnames.records), undefined);
  ownership.update(new Map(), false);
  assert.equal(ownership.recordFacts(hostnames.records)?.holderOf(host), 'blog');
});

test('the recorded age of one Gateway among several applies when it arrives', () => {
  const { ownership, ages } = ownershipOf({ blog: 'listener', shop: 'listener' });
  ages.data = { blog: `${host}\tlistener\t9 ` };
  ownership.update(new Map(), false);
  assert.equal(ownership.ownerOf(host), 'shop');
});

test('a solver without a host is not reported as refused', async () => {
  const world = newWorld();
  await world.gateway(first, '', ['HTTPS']);
  assert.deepEqual(world.notices(await world.ingress(second, 'solver', '', token)), []);
});
