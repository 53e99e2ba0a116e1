import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Setting, translated } from '../testing/translated.ts';

const user = (more = {}) => ({ volumes: [{ type: 'volume', source: 'data', target: '/data' }], ...more });
const withOptions = (driver_opts: object, services: Record<string, object> = { db: user() }, setting: Setting = {}) =>
  translated(services, { project: { volumes: { data: { name: 'shop_data', driver_opts } } }, ...setting });
const bind = { type: 'none', o: 'bind', device: './files' };
const tmpfs = { type: 'tmpfs', device: 'tmpfs', o: 'size=8m,uid=1000' };

test("a volume that binds a directory is that directory, and gets the image's files", () => {
  const volumes = [{ type: 'bind', source: '/home/me/shop/files', target: '/data' }];
  const [result, plain] = [withOptions(bind), translated({ db: { volumes } })];
  assert.deepEqual([result.refusals, result.claims], ['', plain.claims]);

  const filled = /"fill\\":\[\\"\/data/;
  assert.match(JSON.stringify(result.object('Deployment/db')), filled);
  assert.doesNotMatch(JSON.stringify(plain.object('Deployment/db')), filled);
});

test("the files of a volume's directory are not left behind", () => {
  const paths = { '/home/me/shop/files': { 'a.txt': 'a' } };
  assert.match(withOptions(bind, undefined, { paths }).refusals, /\.\/files has files.*--mount \.\/files=copy/);
});

test("one container's tmpfs volume is a tmpfs with its options", () => {
  const result = withOptions(tmpfs);
  assert.equal(result.refusals, '');
  assert.deepEqual(result.objects, translated({ db: { volumes: [], tmpfs: ['/data:exec,size=8m,uid=1000'] } }).objects);
});

test('a shared tmpfs and a file server are refused, and empty options mean an ordinary volume', () => {
  for (const result of [
    withOptions(tmpfs, { db: user(), web: user() }),
    withOptions(tmpfs, { db: user(), web: { volumes_from: ['db:ro'] } }),
    withOptions(tmpfs, { db: user({ scale: 2 }) }),
    withOptions({ type: 'nfs', o: 'addr=192.0.2.1', device: ':/data' }),
  ])
    assert.match(result.refusals, /^volumes\.data\.driver_opts: /);

  const blank = withOptions({ type: '', o: '', device: '' });
  assert.deepEqual([blank.refusals, blank.claims], ['', ['data']]);
});
