import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Setting, type Translated, translated } from '../testing/translated.ts';
import type { HostPath } from './facts.ts';
import { madeEntry } from './host-entries.ts';

const named = (source: string, target = '/data', more = {}) => ({ type: 'volume', source, target, ...more });
const bind = (path: string, target = '/data', more = {}) => ({ type: 'bind', source: `/home/me/shop/${path}`, target, ...more });
const volumes = Object.fromEntries(['data', 'rows', 'cache'].map((name) => [name, { name: `shop_${name}` }]));

/** The mounts by service. A text is a path that its image declares. */
type Mounts = Readonly<Record<string, readonly (object | string)[]>>;

function release(services: Mounts, setting: Setting = {}): Translated {
  const each = <T>(of: (mounts: Mounts[string]) => T) =>
    Object.fromEntries(Object.entries(services).map(([name, mounts]) => [name, of(mounts)]));
  const images = each((mounts) => ({ volumes: mounts.filter((mount) => typeof mount === 'string') }));
  return translated(
    each((mounts) => ({ volumes: mounts.filter((mount) => typeof mount === 'object') })),
    { project: { volumes }, images, ...setting },
  );
}

const places: Readonly<Record<string, Mounts>> = {
  'a volume': { db: [named('data')] },
  'another volume of another service': { postgres: [named('rows', '/srv')] },
  "the image's volume": { db: ['/data'] },
  "the image's volume of another service": { postgres: ['/data'] },
  "the image's volume at another path": { db: ['/srv'] },
  'a directory': { db: [bind('pgdata')] },
  'another directory of another service': { store: [bind('state', '/srv')] },
};

for (const [from, before] of Object.entries(places)) {
  test(`data in ${from} is not left behind unasked, and both answers hold`, () => {
    const after = release(before);
    for (const [to, next] of Object.entries(places).filter(([name]) => name !== from)) {
      const [, same = '', empty = ''] =
        /pass --mount (\S+), and otherwise pass --mount (\S+)$/.exec(release(next, { after }).refusals) ?? [];

      const kept = release(next, { after, flags: { mount: [same] } });
      assert.deepEqual([kept.refusals, kept.claims], ['', after.claims], to);
      assert.deepEqual(release(next, { after: kept }).objects, kept.objects, to);

      const fresh = release(next, { after, flags: { mount: [empty] } });
      assert.deepEqual([fresh.refusals, fresh.claims.length, release(next, { after: fresh }).refusals], ['', 2, ''], to);
      assert.match(release(before, { after: fresh }).refusals, /would use the claim \S+ instead/, to);
    }
  });
}

test('the data of a deleted workload is not left behind either', () => {
  const after = release({ db: [named('data')] });
  assert.match(release({ postgres: [named('rows')] }, { after, live: [] }).refusals, /db:\/data has its data in the claim data/);
});

test('a service that only backs the data up does not keep it in use', () => {
  for (const [isReadOnly, path] of [
    [true, '/srv'],
    [false, '/data'],
  ] as const) {
    const backup = [named('data', '/in', { read_only: isReadOnly })];
    const after = release({ db: [named('data')], backup });
    assert.match(release({ postgres: [named('rows', path)], backup }, { after }).refusals, /rows would start empty/);
  }
});

test('a service that was left out returns to its data', () => {
  const chosen = release(
    { db: [named('rows')] },
    { after: release({ db: [named('data')] }), flags: { mount: ['rows=claim:data'] } },
  );
  const after = release({ web: [] }, { after: release({ web: [] }, { after: chosen }) });
  const returned = release({ db: [named('rows')], web: [] }, { after });
  assert.deepEqual([returned.refusals, returned.claims], ['', ['data']]);
  assert.match(release({ db: [named('cache')], web: [] }, { after }).refusals, /db:\/data has its data in the claim data/);
  assert.equal(release({ redis: [named('cache')], web: [] }, { after }).refusals, '');
});

test('the advice for a part of a directory leads to that part, and there is none for a directory around it', () => {
  const after = release({ db: [bind('data')] });
  const parts = { db: [bind('data/db', '/data/db'), bind('data/up', '/data/up')] };
  const mount = [...release(parts, { after }).refusals.matchAll(/same data, pass --mount (\S+),/g)].map(([, flag = '']) => flag);
  assert.deepEqual(mount, [`./data/db=claim:${after.claims[0]}/db`, `./data/up=claim:${after.claims[0]}/up`]);
  assert.equal(release(parts, { after, flags: { mount } }).refusals, '');

  const { refusals } = release({ db: [bind('data/db')], backup: [bind('data')] }, { after: release({ db: [bind('data/db')] }) });
  assert.match(refusals, /undo that change/);
  assert.doesNotMatch(refusals, /claim:/);
});

test('an image whose VOLUME has moved does not start empty beside its mounted data', () => {
  const after = release({ db: [named('data', '/pg/data'), '/pg/data'] });
  const next = { db: [named('data', '/pg/data'), '/pg'] };
  assert.match(release(next, { after }).refusals, /keeps its data in \/pg instead of \/pg\/data.*--mount db:\/pg=empty/);
  assert.equal(release({ db: [named('data', '/pg'), '/pg'] }, { after }).refusals, '');
});

test('a renamed directory within a claim is not left behind', () => {
  const after = release({ db: [bind('data/pg')], all: [bind('data')] });
  assert.match(
    release({ db: [bind('data/postgres')], all: [bind('data')] }, { after }).refusals,
    /postgres in \.\/data would start empty/,
  );
});

test('a chosen claim must exist', () => {
  assert.match(
    release({ db: [named('rows')] }, { flags: { mount: ['rows=claim:data'] } }).refusals,
    /claim data, which does not exist/,
  );
  assert.throws(() => release({}, { flags: { mount: ['rows=claim:data/../x'] } }), /want NAME=CHOICE/);
});

test("a chosen claim that has never been the project's is mounted, but not released", () => {
  const services = { db: [named('rows')] };
  const claims = { shared: { size: '1Gi', createdMs: 0 } };
  const after = release(services, { claims, flags: { mount: ['rows=claim:shared'] } });
  for (const { refusals, claims: released, objects } of [after, release(services, { after, claims })]) {
    assert.deepEqual([refusals, released], ['', []]);
    assert.match(JSON.stringify(objects), /"claimName":"shared"/);
  }

  const own = { shared: { ...claims.shared, isOwn: true } };
  assert.deepEqual(release(services, { claims: own, flags: { mount: ['rows=claim:shared'] } }).claims, ['shared']);
});

test('a release that leaves no data behind, or starts no claim, meets no question', () => {
  const after = release({ db: [named('data'), '/data'], worker: [named('data', '/shared')], web: ['/uploads'] });
  const ordinary: readonly Mounts[] = [
    { db: [named('data'), '/data', '/logs'], web: ['/uploads'], redis: [named('cache')] },
    { postgres: [named('data', '/srv')], web: ['/uploads'], redis: ['/data'] },
    { db: [named('data'), '/data'] },
  ];
  for (const next of ordinary) assert.equal(release(next, { after }).refusals, '', JSON.stringify(next));
  // Before the build, the volumes of the images are unknown.
  const images = { db: undefined, web: undefined, redis: undefined };
  assert.equal(release({ db: [named('data')], web: [], redis: [named('cache')] }, { after, images }).refusals, '');
});

test('a file that is missing, or that Docker has replaced by a directory, does not become a directory', () => {
  const after = release({ web: [bind('Caddyfile', '/etc/caddy')] }, { paths: { '/home/me/shop/Caddyfile': 'x' } });
  for (const paths of [{}, { '/home/me/shop/Caddyfile': {} }]) {
    for (const service of ['web', 'www'])
      assert.match(release({ [service]: [bind('Caddyfile', '/etc/caddy')] }, { after, paths }).refusals, /Caddyfile was a file/);
  }

  const directory = { web: [bind('Caddyfile', '/etc/caddy')] };
  const chosen = release(directory, { after, flags: { mount: ['./Caddyfile=empty'] } });
  assert.deepEqual([chosen.refusals, release(directory, { after: chosen }).refusals], ['', '']);
});

test('local files that a claim does not get are named, whatever else the directory has', () => {
  const site = (ctimeMs: number): HostPath => ({
    kind: 'directory',
    entries: [madeEntry('', 'directory', 0o755), { ...madeEntry('index.html', 'file', 0o644), ctimeMs }],
    obstacle: 'has the socket, pipe or device s',
    read: () => [],
    hashOf: () => '',
  });
  for (const isReadOnly of [true, false]) {
    const services = { web: [bind('site', '/www', { read_only: isReadOnly })] };
    const after = release(services, { readHostPath: () => site(0), flags: { mount: ['./site=copy'] } });
    assert.deepEqual([after.unsent, release(services, { after, readHostPath: () => site(0) }).unsent], [[], []]);
    assert.match(release(services, { after, readHostPath: () => site(2) }).unsent.join(), /^the files of \.\/site .*index.html/);
  }
});
