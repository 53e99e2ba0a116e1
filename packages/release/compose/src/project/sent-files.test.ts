import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { directoryWith } from '@flotilla/deploy/testing';
import { listAt, recordAt, textAt, withField } from '@flotilla/records';
import { type Setting, type Translated, translated } from '../testing/translated.ts';
import { storedFiles } from '../translate/sent-files.ts';
import { ArchivePacker } from './archive-packer.ts';
import { withArchives } from './with-archives.ts';

type Content = NonNullable<Setting['paths']>[string];

const bind = (source: string, target = '/etc/app', more = {}) => ({
  type: 'bind',
  source: `/home/me/shop/${source}`,
  target,
  ...more,
});
const readOnly = { read_only: true };

/** Translates and packs, with these files in the project's directory. */
async function release(t: TestContext, services: Record<string, object>, files: Record<string, Content>, setting: Setting = {}) {
  const paths = Object.fromEntries(Object.entries(files).map(([name, content]) => [`/home/me/shop/${name}`, content]));
  const result = translated(services, { paths, ...setting });
  const stored = storedFiles({ facts: { live: setting.after?.objects ?? [] } as never, running: [] });
  const createDirectory = () => directoryWith(t, {});
  const packer = new ArchivePacker({ stored, createDirectory, findBlobs: async (all) => new Set(all), signal: t.signal });
  const objects = await withArchives(result, packer);
  const uploads = [...packer.artifacts.values()].flatMap(({ contents }) => [...contents.keys()].slice(1));
  return { ...result, objects, uploads, object: (name: string) => objects[result.names.indexOf(name)] };
}

const web = (...volumes: readonly object[]) => ({ web: { volumes, expose: ['80'] } });
const sentOf = (result: Translated, label = 'web') => [...(result.archives.get(label)?.values() ?? [])];
const accessOf = (result: Translated) =>
  sentOf(result).flatMap(({ entries }) => entries.map(({ path, uid, mode }) => `/${path} ${uid} ${mode.toString(8)}`));
const strategyOf = (result: Translated) => textAt(result.object('Deployment/web'), 'spec', 'strategy', 'type');
const templateOf = (result: Translated) => recordAt(result.object('Deployment/web'), 'spec', 'template');
const versionOf = (result: Translated) => sentOf(result)[0]?.writable?.version;

/** The setting of the next release, once a service has changed the file. */
function afterWrite(after: Translated, ...mount: readonly string[]): Setting {
  const { claim = '', version = '' } = sentOf(after)[0]?.writable ?? {};
  return { after, written: { [claim]: [version] }, flags: { mount } };
}

test('a file that nobody has written changes neither the order of a release nor placement, and each edit arrives', async (t) => {
  const services = { web: { ...web(bind('app.ini')).web, scale: 3 } };
  const first = await release(t, services, { 'app.ini': 'one' });
  assert.deepEqual([first.refusals, first.notes, strategyOf(first)], ['', [], 'RollingUpdate']);
  assert.equal(
    listAt(listAt(templateOf(first), 'spec', 'containers')[0], 'volumeMounts').some((mount) => 'readOnly' in Object(mount)),
    false,
  );
  assert.deepEqual((await release(t, services, { 'app.ini': 'one' }, { after: first })).objects, first.objects);

  const edited = await release(t, services, { 'app.ini': 'two' }, { after: first });
  assert.equal(edited.refusals, '');
  assert.notEqual(versionOf(edited), versionOf(first));
});

test('what a service has written stays, and an edit of the same file needs a choice', async (t) => {
  const services = web(bind('app.ini'));
  const first = await release(t, services, { 'app.ini': 'one' });
  const secretOf = (result: Translated) => result.object('Secret/web-files');

  // Another workstation has another owner for the same bytes.
  const same = await release(t, services, { 'app.ini': { '': { text: 'one', uid: 1_001 } } }, afterWrite(first));
  assert.deepEqual(
    [same.refusals, secretOf(same), templateOf(same), strategyOf(same)],
    ['', secretOf(first), templateOf(first), 'Recreate'],
  );
  const missing = await release(t, services, {}, afterWrite(first));
  assert.deepEqual([missing.refusals, missing.objects], ['', same.objects]);

  const edited = { 'app.ini': 'two' };
  assert.match(
    (await release(t, services, edited, afterWrite(first))).refusals,
    /changed that file too.*app.ini=send.*app.ini=keep/,
  );
  const sent = await release(t, services, edited, afterWrite(first, './app.ini=send'));
  assert.deepEqual([sent.refusals, versionOf(sent) === versionOf(first)], ['', false]);
  assert.match(sent.notes.join(), /Overwritten: \/etc\/app of web/);

  const kept = await release(t, services, edited, afterWrite(first, './app.ini=keep'));
  const later = await release(t, services, { 'app.ini': 'three' }, afterWrite(kept));
  assert.deepEqual([kept.refusals, later.refusals, secretOf(later), later.unsent.length], ['', '', secretOf(first), 1]);
});

test('a written file is not left behind by a new name, by :ro, or by a removal of the application', async (t) => {
  const first = await release(t, web(bind('a.db')), { 'a.db': '' });
  const [claim] = first.fileClaims;
  const renamed = (...mount: string[]) => release(t, web(bind('b.db')), { 'b.db': '' }, afterWrite(first, ...mount));
  assert.match((await renamed()).refusals, new RegExp(`web has changed /etc/app.* --mount ./b.db=claim:${claim}`));
  assert.equal(versionOf(await renamed(`./b.db=claim:${claim}`)), versionOf(first));
  assert.equal(
    versionOf(await release(t, web(bind('a.db', '/etc/app', readOnly)), { 'a.db': '' }, afterWrite(first))),
    versionOf(first),
  );

  const again = (...mount: string[]) =>
    release(t, web(bind('a.db')), { 'a.db': '' }, { ...afterWrite(first, ...mount), live: [], after: { ...first, objects: [] } });
  assert.match((await again()).refusals, /is also in the claim .*, as a service has changed it/);
  assert.equal(versionOf(await again('./a.db=keep')), versionOf(first));
});

test('services that mount the same file share it, also one that only reads it', async (t) => {
  const result = await release(t, { ...web(bind('f', '/a', readOnly)), writer: { volumes: [bind('f', '/b')] } }, { f: 'x' });
  assert.deepEqual([result.fileClaims.length, sentOf(result, 'writer')[0]?.writable], [1, sentOf(result)[0]?.writable]);
  assert.deepEqual((await release(t, web(bind('f', '/a', readOnly)), { f: 'x' })).fileClaims, []);
});

test('files keep their owners and modes, but from a Mac the service can always read them', async (t) => {
  const files = { tls: { cert: 'c', key: { text: 'k', mode: 0o600 } } };
  const access = async (setting: Setting, service = {}) =>
    accessOf(await release(t, { web: { ...web(bind('tls', '/tls', readOnly)).web, ...service } }, files, setting));
  assert.deepEqual(await access({}), ['/ 1000 755', '/cert 1000 644', '/key 1000 600']);
  assert.deepEqual(await access({ userId: undefined }), ['/ 0 755', '/cert 0 644', '/key 1000 644']);
  assert.deepEqual(await access({ userId: undefined }, { user: '70' }), ['/ 70 755', '/cert 70 644', '/key 70 600']);
  assert.deepEqual(await access({ userId: undefined, images: { web: { user: '70:70' } } }), [
    '/ 70 755',
    '/cert 70 644',
    '/key 70 600',
  ]);
});

test('from a Mac, a service whose user has a name can write to its file', async (t) => {
  const access = async (service: object) =>
    accessOf(await release(t, { web: { ...web(bind('f')).web, ...service } }, { f: 'x' }, { userId: undefined }));
  assert.deepEqual([await access({ user: 'node' }), await access({})], [['/ 0 666'], ['/ 0 644']]);
  const { notes } = await release(t, { web: { volumes: [bind('f')], user: 'mysql' } }, { f: 'x' }, { userId: undefined });
  assert.match(notes.join(), /Writable for every user of the container: \.\/f.* add :ro/);
});

test('a service whose data is on a node of 0.10 is not stopped for mounts that this node cannot provide', async (t) => {
  const services = web(bind('f', '/f', readOnly), { type: 'volume', source: 'data', target: '/data' });
  const claims = { data: { size: '1Gi', node: 'a' } };
  const refusals = async (names: readonly string[], areAll = false) =>
    (await release(t, services, { f: 'x' }, { oldNodes: { names, areAll }, claims })).refusals;
  assert.match(await refusals(['a']), /its data is on a; upgrade that node/);
  assert.match(await refusals(['b'], true), /no node has that; upgrade the cluster/);
  assert.deepEqual([await refusals(['b']), await refusals([])], ['', '']);

  const volume = (source: string) => ({ type: 'volume', source, target: `/${source}` });
  const pair = { ...web(bind('f', '/f', readOnly), volume('static')), app: { volumes: [volume('static'), volume('data')] } };
  const tied = await release(t, pair, { f: 'x' }, { oldNodes: { names: ['a'], areAll: false }, claims });
  assert.match(tied.refusals, /its data is on a; upgrade that node/);
});

test('what a site could read under 0.10 stays readable, until the owner sends the modes', async (t) => {
  const [services, files] = [web(bind('key', '/key', readOnly)), { key: { '': { text: 'k', mode: 0o600 } } }];
  const current = translated(web());
  const spec = {
    containers: [{ volumeMounts: [{ name: 'files', mountPath: '/key' }] }],
    volumes: [{ name: 'files', secret: { secretName: 'web-files' } }],
  };
  const objects = current.objects.map((one) =>
    one.kind === 'Deployment' ? withField(one, ['spec', 'template', 'spec'], spec) : one,
  );

  const upgraded = await release(t, services, files, { after: { ...current, objects } });
  assert.match(upgraded.notes.join('\n'), /^Restarts once: web.*\nStays readable .* --mount \.\/key=send$/);
  const next = await release(t, services, files, { after: upgraded });
  assert.deepEqual([accessOf(upgraded), next.objects, next.notes], [['/ 0 644'], upgraded.objects, []]);

  // A failed release has put the memory back, and kept the service.
  const retried = await release(t, services, files, { after: { ...upgraded, object: current.object } });
  assert.deepEqual(retried.objects, upgraded.objects);
  assert.match(retried.notes.join(), /^Stays readable/);

  const exact = await release(t, services, files, { after: next, flags: { mount: ['./key=send'] } });
  assert.deepEqual(
    [accessOf(exact), accessOf(await release(t, services, files, { after: exact }))],
    [['/ 1000 600'], ['/ 1000 600']],
  );
});

test("Compose's secrets stay in the Secret, with their owner and mode", async (t) => {
  const project = { secrets: { key: { file: '/home/me/shop/key' }, token: { environment: 'TOKEN' } } };
  const services = { web: { secrets: [{ source: 'key' }, { source: 'token', uid: '70', gid: '71', mode: '0400' }] } };
  const files = { key: { '': { text: 'k', mode: 0o640 } } };
  const first = await release(t, services, files, { project, variables: { TOKEN: 't' } });

  const { owners } = JSON.parse(textAt(templateOf(first), 'metadata', 'annotations', 'flotilla.local/compose-files') ?? '');
  const items = listAt(listAt(templateOf(first), 'spec', 'volumes')[0], 'secret', 'items') as { path: string; mode: number }[];
  assert.deepEqual(
    items.map(({ path, mode }) => [...owners[path], mode]),
    [
      [1_000, 1_000, 0o640],
      [70, 71, 0o400],
    ],
  );
  assert.deepEqual(Object.values(recordAt(first.object('Secret/web-files'), 'data')), [btoa('k'), btoa('t')]);
  assert.deepEqual(
    (await release(t, services, files, { project, variables: { TOKEN: 't' }, after: first })).objects,
    first.objects,
  );
});

test('a read-only directory gets the mount points of what is mounted in it', async (t) => {
  const services = web(bind('www', '/www', readOnly), bind('a', '/www/conf/a'), { type: 'tmpfs', target: '/www/tmp' });
  const result = await release(t, services, { www: { index: 'x' }, a: 'y' });
  const points = sentOf(result)[0]
    ?.entries.slice(2)
    .map(({ path, type }) => `${path} ${type}`);
  assert.deepEqual(points, ['tmp directory', 'conf/a file']);
});

test('a large directory is uploaded once, and an edit uploads only its part', async (t) => {
  // The first two names each end a part, so that a few MiB are enough for three.
  const random = () => randomBytes(600_000).toString('base64');
  const site = { 'a/2': random(), 'b/20': random(), z: random() };
  const services = web(bind('www', '/www', readOnly));
  const first = await release(t, services, { www: site });
  assert.equal(first.uploads.length, 3);
  assert.match(textAt(listAt(templateOf(first), 'spec', 'volumes').at(-1), 'image', 'reference') ?? '', /@sha256:/);

  const cloned = Object.fromEntries(Object.entries(site).map(([name, text]) => [name, { text, mtimeMs: 5_000 }]));
  const again = await release(t, services, { www: cloned }, { after: first });
  assert.deepEqual([again.uploads, again.objects], [[], first.objects]);
  assert.equal((await release(t, services, { www: { ...site, 'b/0': 'new' } }, { after: first })).uploads.length, 1);
});

test('nearly 1 MiB of files that do not compress needs no upload', async (t) => {
  const content = randomBytes(1_030_000);
  const readHostPath = () => {
    const entry = { path: '', type: 'file', mode: 0o644, uid: 0, gid: 0, size: content.length, mtimeMs: 0, ctimeMs: 0 } as const;
    return { kind: 'file', entries: [entry], read: () => [content], hashOf: () => 'x' } as const;
  };
  assert.deepEqual((await release(t, web(bind('photo', '/a', readOnly)), {}, { readHostPath })).uploads, []);
  const twice = await release(t, web(bind('photo', '/a', readOnly), bind('photo', '/b', readOnly)), {}, { readHostPath });
  assert.equal(twice.uploads.length, 1);
});
