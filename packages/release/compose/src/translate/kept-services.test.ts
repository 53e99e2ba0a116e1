import assert from 'node:assert/strict';
import { test } from 'node:test';
import { annotationOf, fieldAt, withField } from '@flotilla/records';
import { type Setting, type Translated, translated } from '../testing/translated.ts';
import { runningServices } from './running.ts';

const inNetworks = (...names: string[]) => ({ networks: Object.fromEntries(names.map((name) => [name, null])) });
const staying = { db: inNetworks('back'), web: inNetworks('front', 'back'), proxy: inNetworks('front') };
const after = translated({ ...staying, worker: { ...inNetworks('back'), links: ['db:database'] } });

const admitted = (policy: unknown) =>
  [...JSON.stringify(fieldAt(policy, 'spec', 'ingress')).matchAll(/"values":\[(.*?)\]/g)]
    .map(([, list]) => list?.replaceAll('"', ''))
    .join();
const aliasesOf = (result: Translated) => annotationOf(result.object('Service/db'), 'flotilla.local/aliases');

test('a kept service stays in its networks and in no other, and keeps the names that it has linked', () => {
  const result = translated(staying, { after, keepsLeftovers: true });
  assert.deepEqual(
    [admitted(result.object('NetworkPolicy/db')), admitted(result.object('NetworkPolicy/proxy')), aliasesOf(result)],
    ['db,web,worker', 'web,proxy', 'shop-db-1,database'],
  );
});

test('it stays there once it has left the application, also with the policy of 0.10', () => {
  // These objects have no application.
  const old = after.objects.map((object) => withField(object, ['metadata', 'annotations'], {}));
  for (const live of [after.objects, old])
    assert.equal(admitted(translated(staying, { live }).object('NetworkPolicy/db')), 'db,web,worker');
});

test('the new services of its networks reach it', () => {
  const services = { ...staying, api: inNetworks('back'), cdn: inNetworks('front') };
  const { keptPolicies } = translated(services, { after, keepsLeftovers: true });
  assert.deepEqual(keptPolicies.map(admitted), ['db,web,worker,api']);
});

test('a service that is removed loses its access', () => {
  const result = translated(staying, { after });
  assert.deepEqual(
    [admitted(result.object('NetworkPolicy/db')), aliasesOf(result), result.keptPolicies],
    ['db,web', 'shop-db-1', []],
  );
});

test('the facts of a running image are written again as they were read, so a repetition changes nothing', () => {
  const text = '{"reference":"app","digest":"sha256:a","created":"2020","volumes":[],"ports":[],"cmd":[]}';
  const live = after.objects.map((object) => withField(object, ['metadata', 'annotations', 'flotilla.local/image'], text));
  const [service] = runningServices({ live, application: 'shop', namespace: 'shop' });
  assert.equal(JSON.stringify(service?.image), text);
});

test('the gateway reaches the login service of a kept site, and not that of a removed one', () => {
  const sso = { expose: ['4180'], ...inNetworks('auth') };
  const first = translated({ sso, web: { expose: ['80'], 'x-flotilla': { site: 'a.example', login: 'http://sso:4180/auth' } } });
  const admitsGateway = (setting: Setting) =>
    /gateway.*"port":4180/.test(JSON.stringify(translated({ sso }, setting).object('NetworkPolicy/sso')));
  assert.deepEqual([{ after: first, keepsLeftovers: true }, { live: first.objects }, { after: first }].map(admitsGateway), [
    true,
    true,
    false,
  ]);
});
