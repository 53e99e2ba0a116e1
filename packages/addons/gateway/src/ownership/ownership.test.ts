import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ingress, IngressClass, Persisted, Secret } from '@flotilla/api';
import { pick, type Random, seededRandom, silentLogger } from '@flotilla/base';
import { keyOf } from '@flotilla/client';
import { TestAuthority } from '@flotilla/process/testing';
import { Configuration } from '../configuration.js';
import { controllerName, type GatewayObjects } from '../gateway-api/plan.js';
import { MatchableRequest } from '../routing/request-match.js';
import { Certificates } from '../tls/certificates.js';
import { Ownership } from './ownership.js';

// The second namespace sorts before the first, so that it would win every tie.
const [first, second] = ['shop', 'intruder'];
const authority = new TestAuthority();
const pairs = new Map([first, second].map((namespace) => [namespace, authority.issue({ commonName: namespace })]));
const secretOf = (key: string) => {
  const { cert, key: privateKey } = pairs.get(key.split('/')[0] ?? '') ?? assert.fail(key);
  return { metadata: { uid: key }, data: { 'tls.crt': btoa(cert), 'tls.key': btoa(privateKey) } } as unknown as Persisted<Secret>;
};

/** A cluster's objects, and a gateway that follows them. */
class World {
  isEnforced = true;
  seconds = 0;
  readonly #objects = new Map<string, Persisted>();
  readonly records = {
    data: {} as Record<string, string>,
    set(uid: string, lines: string) {
      this.data = { ...this.data, [uid]: lines };
    },
  };
  configuration = this.#start();

  async put(kind: string, namespace: string, name: string, spec: object, annotations: object = {}): Promise<Persisted<Ingress>> {
    const uid = `${kind}-${namespace}-${name}`;
    const creationTimestamp = this.#objects.get(uid)?.metadata.creationTimestamp ?? new Date(this.seconds * 1_000).toISOString();
    const object = { kind, metadata: { namespace, name, uid, creationTimestamp, annotations }, spec } as Persisted<Ingress>;
    this.#objects.set(uid, object);
    this.configuration.invalidatePlan();
    await this.configuration.update();
    return object;
  }

  ingress(
    namespace: string,
    name: string,
    host: string,
    path: string,
    { pathType = 'Prefix', tls = [] as string[], annotations = {}, hasDefault = false } = {},
  ) {
    const backend = { service: { name: namespace, port: { number: 80 } } };
    const spec = {
      ingressClassName: 'ours',
      rules: [{ host, http: { paths: [{ path, pathType, backend }] } }],
      tls: tls.map((one) => ({ hosts: [one], secretName: 'tls' })),
      ...(hasDefault && { defaultBackend: backend }),
    };
    const prefixed = Object.entries(annotations).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]);
    return this.put('Ingress', namespace, name, spec, Object.fromEntries(prefixed));
  }

  gateway(namespace: string, hostname: string, protocols: readonly string[], from = 'Same') {
    const listeners = protocols.map((protocol) => ({
      name: protocol,
      protocol,
      port: protocol === 'HTTP' ? 80 : 443,
      allowedRoutes: { namespaces: { from } },
      ...(hostname !== '' && { hostname }),
      ...(protocol === 'HTTPS' && { tls: { certificateRefs: [{ name: 'tls' }] } }),
    }));
    return this.put('Gateway', namespace, 'web', { gatewayClassName: 'ours', listeners }, { 'flotilla.local/address': 'shared' });
  }

  route(namespace: string, host: string, match: object, parent = namespace) {
    const rules = [{ matches: [match], backendRefs: [{ name: namespace, port: 80 }] }];
    return this.put('HTTPRoute', namespace, 'web', {
      parentRefs: [{ name: 'web', namespace: parent }],
      hostnames: [host].filter(Boolean),
      rules,
    });
  }

  rule(host: string, path: string, entry = 'http') {
    return this.configuration.match(entry, new MatchableRequest(host, path, { method: 'GET', headers: {} }));
  }

  serving(host: string, path: string, entry?: string): string | undefined {
    const rule = this.rule(host, path, entry);
    return (rule?.action.canary ?? rule)?.owner.namespace;
  }

  certifying(host: string): string | undefined {
    const served = String(this.configuration.certificateFor('https', host)?.cert);
    return [...pairs].find(([, { cert }]) => cert === served)?.[0];
  }

  restart(): Promise<void> {
    this.configuration = this.#start();
    return this.configuration.update();
  }

  #start(): Configuration {
    const all = (kind: string) => [...this.#objects.values()].filter((one) => one.kind === kind) as Persisted<Ingress>[];
    const classes = [{ metadata: { name: 'ours' }, spec: { controller: controllerName, controllerName } }];
    const objects = () =>
      ({
        classes,
        gateways: all('Gateway'),
        routes: all('HTTPRoute').map((route) => ({ kind: 'HTTPRoute', route })),
        listenerSets: [],
        policies: [],
        grants: [],
      }) as unknown as GatewayObjects;
    const taken = new Set<Persisted>();
    return new Configuration({
      ingresses: {
        take: () =>
          new Map(
            all('Ingress')
              .filter((one) => !taken.has(one) && taken.add(one))
              .map((one) => [keyOf(one), one]),
          ),
      },
      classes: { list: () => classes as unknown as IngressClass[] },
      gatewayKinds: { hasSynced: true, objects, caBundles: { read: assert.fail, releaseUnused() {} }, labelsOf: () => ({}) },
      certificates: new Certificates(secretOf),
      secretOf,
      ownership: new Ownership(this.records, () => this.isEnforced),
      placement: { sharedAddresses: [], hasOnlyNodePorts: false, hasService: () => false },
      accessWatches: { update() {} },
      onIngressChanged() {},
      log: { ...silentLogger, error: (fields) => assert.ifError((fields as { err: unknown }).err) },
    });
  }
}

const hosts = ['a.shop.test', 'b.shop.test', 'c.test'];
const paths = ['/', '/api', '/api/v1'];

/** Creates or edits one object of the second namespace. */
function intrude(world: World, random: Random, names: readonly string[]): Promise<unknown> {
  const of = <T>(...items: T[]) => pick(random, items);
  const [host, path] = [of(...names), of(...paths)];
  const padded = `${path}(.*|padding-that-makes-this-longer)`;
  const tls = of([], [of(...names)]).filter(Boolean);
  const annotations = of<object>({}, {}, { canary: 'true', 'canary-weight': '100' }, { 'auth-tls-secret': 'ca' });
  return of(
    () =>
      world.ingress(second, of('x', 'y'), host, path, {
        pathType: of('Prefix', 'Exact'),
        tls,
        annotations,
        hasDefault: of(true, false),
      }),
    () => world.ingress(second, of('x', 'y'), host, padded, { tls, annotations: { 'use-regex': 'true' } }),
    () => world.gateway(second, host, of(['HTTP'], ['HTTPS'], ['HTTP', 'HTTPS']), of('Same', 'All')),
    () => {
      const matched = of(
        { type: 'PathPrefix', value: path },
        { type: 'Exact', value: path },
        { type: 'RegularExpression', value: padded },
      );
      return world.route(second, host, { path: matched, ...of({}, { method: 'GET' }) }, of(second, second, first));
    },
  )();
}

/** @returns a description of each thing that the second namespace took */
async function takenWith(seed: number, isEnforced: boolean): Promise<readonly string[]> {
  const random = seededRandom(seed);
  const of = <T>(...items: T[]) => pick(random, items);
  const world = Object.assign(new World(), { isEnforced });
  for (let step = 0; step < 4; step++) await intrude(world, random, ['old.example']);
  world.seconds += of(0, 1);
  const own = ['i', 'j'].map((name) => ({ name, host: of(...hosts), path: of(...paths) }));
  for (const { name, host, path } of own)
    await world.ingress(first, name, host, path, { pathType: of('Prefix', 'Exact'), tls: of([], [host], ['*.shop.test']) });
  const listener = of('none', '', 'a.shop.test', '*.shop.test');
  if (listener !== 'none') {
    await world.gateway(first, listener, of(['HTTP'], ['HTTPS']));
    await world.route(first, 'a.shop.test', { path: { type: 'PathPrefix', value: of(...paths) } });
  }
  const reserved = hosts.slice(0, listener === 'none' ? 0 : listener.startsWith('*') ? 2 : 1);
  const named = [...reserved, ...own.map(({ host }) => host)];
  const certified = named.filter((host) => world.certifying(host) === first);
  const taken = new Set<string>();
  for (let step = 0; step < 20; step++) {
    world.seconds += of(0, 1);
    await intrude(world, random, [...hosts, '*.shop.test', '*.test', '']);
    if (step % 7 === 6) await world.restart();
    for (const entry of ['http', 'https']) {
      for (const { host, path } of own) if (world.serving(host, path, entry) !== first) taken.add(`path ${host}${path}`);
      for (const host of reserved)
        if (paths.some((path) => world.serving(host, path, entry) === second)) taken.add(`hostname ${host}`);
    }
    for (const host of certified) {
      if (world.certifying(host) !== first) taken.add(`certificate ${host}`);
      if (world.serving(host, '/.well-known/acme-challenge/token') === second) taken.add(`challenge ${host}`);
    }
    for (const host of named) if (world.configuration.hostClientAuth('https', host)) taken.add(`clients ${host}`);
  }
  return [...taken];
}

test('a second namespace never takes a hostname, path or certificate, by new objects, edits of older ones or a restart', async () => {
  for (let seed = 1; seed <= 40; seed++) assert.deepEqual(await takenWith(seed, true), [], `seed ${seed}`);
});

test('in a cluster that keeps unowned hostnames, the same objects take each of them', async () => {
  const kinds = new Set<unknown>();
  for (let seed = 1; seed <= 10; seed++) for (const one of await takenWith(seed, false)) kinds.add(one.split(' ')[0]);
  assert.deepEqual([...kinds].sort(), ['certificate', 'challenge', 'hostname', 'path']);
});

test('Ingresses of two namespaces share a host by different paths, and the later one is told what it lost', async () => {
  const world = new World();
  await world.ingress(first, 'site', 'c.test', '/', { tls: ['c.test'] });
  const api = await world.ingress(second, 'api', 'c.test', '/api', { tls: ['c.test'] });
  const root = await world.ingress(second, 'root', 'c.test', '/', { pathType: 'Exact' });
  assert.deepEqual([world.serving('c.test', '/'), world.serving('c.test', '/api/x')], [first, second]);
  assert.match(world.configuration.conflictsOf(api).join(), /^the certificate of namespace "shop" takes precedence/);
  assert.match(world.configuration.conflictsOf(root).join(), /conflicts with the older ingress "shop\/site"/);
});

test("an Ingress may use a listener's hostname once allowedRoutes admits its namespace", async () => {
  const world = new World();
  await world.gateway(first, '*.shop.test', ['HTTP']);
  const ingress = await world.ingress(second, 'app', 'a.shop.test', '/');
  assert.match(world.configuration.conflictsOf(ingress).join(), /belongs to Gateway "shop\/web"/);
  await world.gateway(first, '*.shop.test', ['HTTP'], 'All');
  assert.deepEqual([world.serving('a.shop.test', '/'), world.configuration.conflictsOf(ingress)], [second, []]);
});

test("an Ingress's wildcard is a fallback, whose certificate also serves the hosts of other namespaces", async () => {
  const world = new World();
  await world.ingress(first, 'all', '*.shop.test', '/', { tls: ['*.shop.test'] });
  await world.ingress(second, 'a', 'a.shop.test', '/');
  assert.deepEqual([world.serving('a.shop.test', '/'), world.certifying('a.shop.test')], [second, first]);
});

test('a host that its owner gives up goes to the next namespace, and a dropped claim leaves no record', async () => {
  const world = new World();
  await world.ingress(first, 'site', 'c.test', '/');
  await world.ingress(second, 'site', 'c.test', '/');
  await world.ingress(first, 'site', 'd.test', '/');
  assert.equal(world.serving('c.test', '/'), second);
  await world.ingress(second, 'site', 'e.test', '/');
  assert.deepEqual(Object.values(world.records.data), ['']);
});

test('an invalid regular expression closes its requests instead of leaving them to a shorter path', async () => {
  const world = new World();
  const annotations = { 'use-regex': 'true' };
  await world.ingress(first, 'open', 'c.test', '/.*', { annotations });
  await world.ingress(first, 'guarded', 'c.test', '/(?!public)admin', { annotations });
  assert.equal(world.rule('c.test', '/admin')?.action.access?.isClosed, true);
});
