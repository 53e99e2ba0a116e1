import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fieldAt, listAt, recordAt, textAt } from '@flotilla/records';
import { type Setting, type Translated, translated } from '../testing/translated.ts';

const bind = (source: string, target = '/data', more = {}) => ({
  type: 'bind',
  source: source.replace(/^\./, '/home/me/shop'),
  target,
  ...more,
});
const volume = (source: string | undefined, target = '/data', more = {}) => ({ type: 'volume', source, target, ...more });
const volumes = { data: { name: 'shop_data' }, other: { name: 'shop_other' } };
const mounting = (mounts: readonly object[], setting: Setting = {}, service = {}) =>
  translated({ db: { volumes: mounts, expose: ['5432'], ...service } }, { project: { volumes }, ...setting });

const podOf = (result: Translated) => recordAt(result.object('Deployment/db'), 'spec', 'template', 'spec');
const mountsOf = (result: Translated) => listAt(listAt(podOf(result), 'containers')[0], 'volumeMounts');
const claimsOf = (result: Translated) =>
  result.names.flatMap((name) => /^PersistentVolumeClaim\/(.*?)(-\w{6})?$/.exec(name)?.[1] ?? []);
const strategyOf = (result: Translated) => textAt(result.object('Deployment/db'), 'spec', 'strategy', 'type');

test('a service with a writable volume stops first and never runs twice, unless it sets start-first', () => {
  const writing = mounting([volume('data')]);
  assert.deepEqual([strategyOf(writing), Object.keys(recordAt(podOf(writing), 'affinity'))], ['Recreate', ['podAntiAffinity']]);

  const overlapping = mounting([volume('data')], {}, { deploy: { update_config: { order: 'start-first' } } });
  for (const result of [overlapping, mounting([volume('data', '/data', { read_only: true })])])
    assert.deepEqual([strategyOf(result), podOf(result)['affinity']], ['RollingUpdate', undefined]);
});

test('a volume of the image is a claim, unless something else is mounted there or the service is a Job', () => {
  const images = { db: { volumes: ['/data/', '/logs'] } };
  assert.deepEqual(claimsOf(mounting([], { images })), ['db-data', 'db-logs']);
  assert.deepEqual(claimsOf(mounting([volume('data')], { images }, { tmpfs: ['/logs:size=1m'] })), ['data']);
  assert.deepEqual(claimsOf(mounting([], { images }, { restart: 'no', expose: [] })), []);
});

test('--mount takes any spelling of a path', () => {
  const paths = { '/home/me/shop/certs': { 'a.key': 'a' }, '/srv/keys': { 'b.key': 'b' } };
  const choosing = (...mount: string[]) => mounting([bind('./certs'), bind('/srv/keys', '/keys')], { paths, flags: { mount } });
  const spelled = choosing('/home/me/shop/certs=files', '../../../srv/keys=files');
  assert.equal(spelled.refusals, '');
  assert.deepEqual(spelled.objects, choosing('./certs=files', '/srv/keys=files').objects);
});

test('replicas share no anonymous volume, and the plan names those that a named one ties to a node', () => {
  const images = { db: { volumes: ['/cache'] } };
  assert.match(mounting([], { images }, { scale: 2 }).refusals, /each replica of db .* --mount db:\/cache=none/);
  const result = mounting([volume('data')], { images, flags: { mount: ['db:/cache=none'] } }, { scale: 2 });
  assert.deepEqual([result.refusals, result.notes], ['', ['On one node: db (2 replicas), because of the claim data']]);
});

test("data in this machine's Docker needs a choice once, when its claim is created", () => {
  const setting = { localVolumes: ['shop_data', 'db:/logs'], images: { db: { volumes: ['/logs'] } } };
  const { refusals } = mounting([volume('data')], setting);
  assert.match(refusals, /data exists in this machine's Docker as shop_data, but its claim would start empty/);
  assert.match(refusals, /--mount db:\/logs=copy/);

  const flags = { mount: ['data=copy', 'db:/logs=empty'] };
  const first = mounting([volume('data')], { ...setting, flags });
  assert.deepEqual([first.refusals, first.copies], ['', [{ claim: 'data', from: 'shop_data' }]]);
  for (const again of [{}, flags]) {
    const second = mounting([volume('data')], { ...setting, flags: again, after: first });
    assert.deepEqual([second.refusals, second.copies, second.objects], ['', [], first.objects]);
  }
});

test('a path that has data in the cluster gets no empty claim without consent', () => {
  const images = { db: { volumes: ['/data'] } };
  for (const earlier of [[], [volume('data')], [bind('./data')]]) {
    const after = mounting(earlier, { images });
    assert.match(
      mounting([volume('other')], { images, after }).refusals,
      /db:\/data has its data in the claim .*other would start empty/,
    );
    assert.equal(mounting([volume('other')], { images, after, flags: { mount: ['other=empty'] } }).refusals, '');
  }
});

test('a claim takes its size and class from x-flotilla, and never shrinks', () => {
  const project = { volumes: { data: { name: 'shop_data', 'x-flotilla': { size: '50Gi', class: 'fast' } } } };
  const specOf = (claims = {}) =>
    recordAt(mounting([volume('data')], { project, claims }).object('PersistentVolumeClaim/data'), 'spec');
  assert.deepEqual([specOf()['storageClassName'], fieldAt(specOf(), 'resources', 'requests', 'storage')], ['fast', '50Gi']);
  assert.equal(fieldAt(specOf({ data: { size: '1Ti' } }), 'resources', 'requests', 'storage'), '1Ti');
});

test('an external volume is the claim of its name, which the release leaves alone', () => {
  const project = { volumes: { data: { name: 'uploads', external: true } } };
  assert.match(mounting([volume('data')], { project }).refusals, /there is no claim uploads/);
  let after: Translated | undefined;
  for (let release = 1; release <= 2; release++) {
    after = mounting([volume('data')], { project, claims: { uploads: { size: '1Gi' } }, ...(after && { after }) });
    assert.deepEqual([after.refusals, claimsOf(after)], ['', []]);
  }
  const created = mounting([volume('data')], { project, flags: { mount: ['data=empty'] } });
  assert.deepEqual(claimsOf(mounting([volume('data')], { project, after: created })), ['uploads']);
});

test('a writable directory with files needs a choice, which later releases keep', () => {
  const paths = { '/home/me/shop/src': { 'main.js': '' } };
  const mounts = [bind('./src', '/app'), volume(undefined, '/app/node_modules')];
  assert.match(mounting(mounts, { paths }).refusals, /\.\/src has files, and is writable; pass --mount \.\/src=files/);

  const expected = { none: [0, 0], files: [2, 1], empty: [2, 2], copy: [2, 2] };
  for (const [choice, counts] of Object.entries(expected)) {
    const first = mounting(mounts, { paths, flags: { mount: [`./src/=${choice}`] } });
    assert.deepEqual([first.refusals, mountsOf(first).length, claimsOf(first).length], ['', ...counts], choice);
    const second = mounting(mounts, { paths, after: first });
    assert.deepEqual([second.refusals, second.objects], ['', first.objects], choice);
  }
});

test('a missing directory is a claim, but a missing file, or a directory that was sent before, is an error', () => {
  assert.deepEqual(claimsOf(mounting([bind('./data')])), ['data']);
  assert.match(mounting([bind('./config.yml')]).refusals, /\.\/config\.yml does not exist/);
  assert.match(mounting([bind('./init', '/init', { read_only: true })]).refusals, /\.\/init does not exist/);
  const after = mounting([bind('./init')], { paths: { '/home/me/shop/init': { a: '' } }, flags: { mount: ['./init=files'] } });
  assert.match(mounting([bind('./init')], { after }).refusals, /\.\/init does not exist/);
});

test('directories that contain each other share one claim', () => {
  const result = mounting([bind('./data/uploads', '/uploads'), bind('./data', '/all')]);
  assert.deepEqual(
    [claimsOf(result), mountsOf(result).map((mount) => textAt(mount, 'subPath'))],
    [['data'], [undefined, 'uploads']],
  );
});

test("the engine's socket is always refused, and nothing of the machine is read", () => {
  const readHostPath = (path: string) => assert.fail(`read ${path}`);
  const flags = { mount: ['/var/run/docker.sock=none'] };
  assert.match(mounting([bind('/var/run/docker.sock')], { flags, readHostPath }).refusals, /nodes have no Docker engine/);
  for (const path of ['/', '/proc', '/etc/passwd'])
    assert.match(mounting([bind(path)], { readHostPath }).refusals, /belongs to a machine/);
  assert.match(mounting([bind('/etc/localtime')], { readHostPath }).notes.join(), /^Ignored: the mount of \/etc\/localtime/);
});

test('a flag for something that is not mounted, or that does not fit it, is refused', () => {
  assert.match(mounting([volume('data')], { flags: { mount: ['data=send'] } }).refusals, /only the edits of a mounted file/);
  assert.match(mounting([volume('data')], { flags: { mount: ['data=keep'] } }).refusals, /a claim is always kept/);
  assert.match(mounting([volume('data')], { flags: { mount: ['date=empty'] } }).refusals, /mounts no date; it has data/);
  assert.match(mounting([volume('data')], { flags: { mount: ['data=copy'] } }).refusals, /this machine has no such data/);
});

test("volumes_from mounts another service's volumes, also its anonymous ones", () => {
  const result = translated({ db: { volumes_from: ['app:ro'] }, app: {} }, { images: { app: { volumes: ['/www'] } } });
  assert.deepEqual([claimsOf(result), mountsOf(result).map((mount) => fieldAt(mount, 'readOnly'))], [['app-www'], [true]]);
});

test('services that claims connect get one node, or are refused if their claims are apart', () => {
  const services = {
    db: { volumes: [volume('data')] },
    web: { volumes: [volume('other')] },
    backup: { volumes: [volume('data'), volume('other', '/other')] },
  };
  const result = translated(services, { project: { volumes } });
  assert.deepEqual([listAt(podOf(result), 'volumes').length, mountsOf(result).length], [2, 1]);

  const claims = { data: { size: '1Gi', node: 'a' }, other: { size: '1Gi', node: 'b' } };
  assert.match(translated(services, { project: { volumes }, claims }).refusals, /data is on a, and other is on b/);
  assert.equal(translated({ db: services.db, web: services.web }, { project: { volumes }, claims }).refusals, '');
});

test('a volume of the image is kept below a directory that is not mounted', () => {
  const setting = {
    paths: { '/home/me/shop': { a: '' } },
    images: { db: { volumes: ['/app/data'] } },
    flags: { mount: ['.=none'] },
  };
  assert.deepEqual(claimsOf(mounting([bind('.', '/app')], setting)), ['db-app-data']);
});

test('a read-only part of a data directory shows the data of its claim, and the plan says that it is not sent', () => {
  const paths = { '/home/me/shop/data': { 'uploads/a': '' }, '/home/me/shop/data/uploads': { a: '' } };
  const mounts = [bind('./data'), bind('./data/uploads', '/uploads', { read_only: true })];
  const result = mounting(mounts, { paths, flags: { mount: ['./data=copy'] } });
  assert.deepEqual([result.refusals, result.object('Secret/db-files')], ['', undefined]);
  assert.match(result.unsent.join(), /^the files of \.\/data\/uploads, .* --mount \.\/data\/uploads=files/);
});
