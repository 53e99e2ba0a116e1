import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { isComposeProject } from '@flotilla/deploy';
import { directoryWith } from '@flotilla/deploy/testing';
import { tarEnd, unpackFiles } from '@flotilla/images';
import { idOf, nameOf } from '../translate/host-entries.ts';
import { readHostPath } from './host-paths.ts';
import { objectsText } from './print-objects.ts';
import { refuseProblems } from './problems.ts';
import { tarOf } from './tar-of.ts';

const services = 'services:\n  web:\n    image: app\n';
const manifest = 'apiVersion: v1\nkind: ConfigMap\ndata:\n  services: x\n';

test('a Compose file is recognized under any name, as people save it', (t) => {
  const files = {
    'stack.yml': `# mine\r\nversion: "3"\r\n${services.replaceAll('\n', '\r\n')}`,
    'bom.yaml': `\ufeff${services}`,
    'wide.yaml': Buffer.from(`\ufeff${services}`, 'utf16le'),
    'all.yaml': 'include:\n  - a.yaml\n',
    'stack.json': JSON.stringify({ services: {} }, undefined, 2),
    'compose.yaml': '  services: {}',
    'embeds.yaml': `${services}configs:\n  pod:\n    content: |\n      apiVersion: v1\n      kind: Pod\n`,
  };
  const directory = directoryWith(t, files);
  for (const name of Object.keys(files)) assert.equal(isComposeProject([join(directory, name)]), true, name);
});

test('a manifest is no Compose file, whatever its name and its keys', (t) => {
  const files = {
    'compose.yaml': manifest,
    'custom.yaml': 'apiVersion: example.com/v1\nkind: Stack\nservices: {}\n',
    'list.json': JSON.stringify([{ services: {}, apiVersion: 'v1' }], undefined, 2),
  };
  const directory = directoryWith(t, files);
  for (const name of [...Object.keys(files), '.', 'missing'])
    assert.equal(isComposeProject([join(directory, name)]), false, name);
});

test('Compose files do not mix with manifests, nor do their flags', (t) => {
  const directory = directoryWith(t, { 'a.yaml': services, 'b.yaml': manifest, 'c.yaml': 'name: staging' });
  const paths = (...names: string[]) => names.map((name) => join(directory, name));
  assert.equal(isComposeProject(paths('a.yaml', 'c.yaml')), true);
  assert.throws(() => isComposeProject(paths('a.yaml', 'b.yaml')), /a.yaml is a Compose file, and .*b.yaml is not/);
});

test('a problem names the line to change, also in an anchor, a list or an override', () => {
  const base =
    'x-common: &common\n  pid: host\nservices:\n  web:\n    <<: *common\n    ipc: host\n    volumes:\n      - a:/a\n      - b:/b\n';
  const files = [
    { path: 'compose.yaml', text: base },
    { path: 'more.yaml', text: '\nservices:\n  web:\n    ipc: !override host\n' },
  ];
  const placeOf = (keys: string, item?: string) => {
    try {
      refuseProblems([{ kind: 'refusal', path: keys.split('.'), item, text: 'no' }], files);
    } catch (error) {
      return /\n {2}(\S+)/.exec(String(error))?.[1];
    }
    return 'accepted';
  };
  assert.equal(placeOf('services.web.pid'), 'compose.yaml:2:');
  assert.equal(placeOf('services.web.volumes', '/b'), 'compose.yaml:9:');
  assert.equal(placeOf('services.web.ipc'), 'more.yaml:4:');
  assert.equal(placeOf('services.included.ipc'), 'services.included.ipc:');
});

test('a mounted directory arrives with its modes, times, links, empty directories and odd names', async (t) => {
  const directory = directoryWith(t, { 'conf/.wh.a': '1', 'conf/sub/é b': '2', secret: '3' });
  const conf = join(directory, 'conf');
  symlinkSync('../secret', join(conf, 'outer'));
  mkdirSync(join(conf, 'empty'), 0o700);
  writeFileSync(Buffer.from(`${conf}/\xff`, 'latin1'), '', { mode: 0o751 });
  utimesSync(join(conf, '.wh.a'), 1_000, 1_000);

  const source = readHostPath(conf);
  const target = directoryWith(t, {});
  await unpackFiles(Readable.from([await buffer(tarOf({ source, entries: source.entries }, 'content')), tarEnd]), target);
  const arrived = readHostPath(join(target, 'content'));
  assert.deepEqual(arrived.entries.map(nameOf), ['', '.wh.a', 'empty', 'outer', 'sub', '\ufffd', 'sub/é b']);
  assert.equal(idOf({ source: arrived, entries: arrived.entries }), idOf({ source, entries: source.entries }));
  assert.deepEqual([arrived.entries[1]?.mtimeMs, arrived.entries[3]?.target], [1_000_000, '../secret']);
});

test('a device cannot be mounted, and a file that changes during a release stops it', (t) => {
  const directory = directoryWith(t, { a: 'one' });
  assert.match(readHostPath('/dev/zero').obstacle ?? '', /is a socket, pipe or device/);
  assert.equal(readHostPath(join(directory, 'none')).kind, 'missing');

  const source = readHostPath(join(directory, 'a'));
  idOf({ source, entries: source.entries });
  writeFileSync(join(directory, 'a'), 'two');
  assert.throws(() => source.entries.map((entry) => [...source.read(entry)]), /a has changed during the release/);
});

test('printed objects have their Secrets only as comments, without values', () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db-env' }, data: { PASSWORD: 'aHVudGVyMg==' } };
  const text = objectsText([secret, { apiVersion: 'v1', kind: 'Service', metadata: { name: 'db' } }]);
  assert.match(text, /^(# .*\n)+---\napiVersion: v1\nkind: Service/);
  assert.match(text, /PASSWORD: '\*\*\*'/);
  assert.doesNotMatch(text, /aHVudGVyMg/);
});
