import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { certificateNames, storePeerUrl } from '@flotilla/cluster';
import { StoreMembers } from './store-members.js';

const [first, second] = ['10.0.0.1', '10.0.0.2'];
/** The store below has no address, so an attempt to change its members fails with this error. */
const attemptsChange = /no store member is known/;

/** A store whose only member is cp1, with the ID ff, at the first address. */
function storeOfOne(t: TestContext): StoreMembers {
  const pki = mkdtempSync(join(tmpdir(), 'flotilla-'));
  t.after(() => rmSync(pki, { recursive: true }));
  const { storeCa, storeClient } = certificateNames;
  for (const name of [`${storeCa}.crt`, `${storeClient}.crt`, `${storeClient}.key`]) writeFileSync(join(pki, name), '');
  const store = new StoreMembers([], pki);
  t.after(() => store.close());
  store.list = async () => [{ ID: '255', name: 'cp1', peerURLs: [storePeerUrl(first)] }];
  return store;
}

test('a host is refused only if a member of its name is at another address', async (t) => {
  const store = storeOfOne(t);
  for (const isReinstalled of [true, false]) {
    const expect = (name: string, address: string) => store.expect({ name, address }, isReinstalled);
    await assert.rejects(expect('cp1', second), /a member named cp1, at 10\.0\.0\.1;.*flotilla replace cp1/);
    await assert.rejects(store.expect({ name: 'cp1', address: second }, isReinstalled, 'store host'), /member remove ff/);
    assert.equal(await expect('cp1', first), `cp1=${storePeerUrl(first)}`);
    await assert.rejects(expect('cp2', second), attemptsChange);
  }
});

test("a change of address moves the host's own member, but not a successor's", async (t) => {
  const store = storeOfOne(t);
  for (const id of ['ff', undefined]) await assert.rejects(store.move({ name: 'cp1', address: second, id }), attemptsChange);
  await assert.rejects(store.move({ name: 'cp1', address: second, id: 'ee' }), /is not the one on this machine's disk/);
});
