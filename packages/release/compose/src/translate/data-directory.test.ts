import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Setting, type Translated, translated } from '../testing/translated.ts';

type Directory = NonNullable<Setting['paths']>[string];

const bind = (source: string) => ({ type: 'bind', source: `/home/me/shop/${source}`, target: `/${source}` });
const mounting = (data: Directory, setting: Setting = {}, service = {}) =>
  translated({ db: { volumes: [bind('data')], ...service } }, { paths: { '/home/me/shop/data': data }, ...setting });
const sent = ({ copies }: Translated) =>
  copies.flatMap(({ selection }) => selection?.entries ?? []).map(({ path, uid, mode }) => `/${path} ${uid} ${mode.toString(8)}`);

test('a directory without data gives its claim its owner, its mode and its directories', () => {
  const prepared = { '': { uid: 999, mode: 0o700 }, 'wal/.gitkeep': '', wal: { uid: 998 } };
  const first = mounting(prepared);
  assert.deepEqual([first.refusals, sent(first)], ['', ['/ 999 700', '/wal 998 755']]);
  assert.doesNotMatch(first.notes.join(), /Copied/);
  assert.deepEqual(mounting(prepared, { after: first }).copies, []);
  assert.deepEqual(sent(mounting({ ...prepared, rows: 'x' }, { flags: { mount: ['./data=empty'] } })), ['/ 999 700']);
});

test('a service can write to a directory that nobody has prepared for it', () => {
  assert.deepEqual(sent(mounting({}, {}, { user: '1000' })), ['/ 1000 755']);
  for (const service of [{}, { user: '472' }, { user: 'nobody' }])
    assert.deepEqual(sent(mounting({}, {}, service)), ['/ 1000 777']);
});

test("data from a Mac belongs to the service's user, or else every user may write it", () => {
  const setting = { userId: undefined, flags: { mount: ['./data=copy'] } };
  const data = { rows: { text: 'x', mode: 0o600 } };
  assert.deepEqual(sent(mounting(data, setting, { user: '70:70' })), ['/ 70 755', '/rows 70 600']);
  assert.deepEqual(sent(mounting(data, setting)), ['/ 0 777', '/rows 0 666']);
});

test('only the choice "send" brings local edits into a claim, and the plan lists them', () => {
  const after = mounting({ rows: 'old' }, { flags: { mount: ['./data=copy'] } });
  const edited = { rows: 'old', 'themes/a.css': { text: 'new', ctimeMs: 2 } };
  const plain = mounting(edited, { after });
  assert.deepEqual(plain.copies, []);
  assert.match(plain.unsent.join(), /\(themes\/a.css\).* --mount \.\/data=send$/);

  const sending = mounting(edited, { after, flags: { mount: ['./data=send'] } });
  assert.deepEqual([sent(sending), sending.unsent], [['/themes 1000 755', '/themes/a.css 1000 644'], []]);
  assert.match(sending.notes.join(), /overwriting the files of these names in the claim data-\w+: themes\/a.css/);
  assert.deepEqual(mounting(edited, { after: sending }).copies, []);
});

test('a directory that is now missing changes nothing in its claim', () => {
  const after = mounting({ rows: 'old' }, { flags: { mount: ['./data=copy'] } });
  for (const mount of [[], ['./data=send']]) {
    const result = mounting({}, { after, paths: {}, flags: { mount } });
    assert.deepEqual([result.refusals, result.copies, result.objects], ['', [], after.objects]);
  }
});
