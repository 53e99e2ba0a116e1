import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { ManualClock, silentLogger } from '@flotilla/base';
import { createMetrics, metricsText } from '@flotilla/process';
import { startOidcIssuer } from '../../../testing/oidc-issuer.js';
import { oidcAuthenticator } from './index.js';

test('OIDC keys follow a rotation, need no IDs, and outlast an outage of the provider', async (t) => {
  const issuer = await startOidcIssuer();
  t.after(() => issuer.close());
  const clock = new ManualClock();
  const mapping = {
    username: { claim: 'sub', prefix: '' },
    groups: { claim: 'groups', prefix: '' },
    uidClaim: undefined,
    required: {},
  };
  const authority = readFileSync(issuer.caFile, 'utf8');
  const options = { issuerUrl: issuer.url, audiences: ['flotilla'], authority, algorithms: ['RS256'], mapping };
  const metrics = createMetrics();
  const { authenticateToken } = oidcAuthenticator(options, { clock, log: silentLogger, metrics });
  const groups = async () => (await authenticateToken(await issuer.sign({ groups: null }, '1h'), []))?.user.groups;

  assert.deepEqual(await groups(), ['system:authenticated'], 'a null claim is absent');
  for (const id of ['second', 'second', undefined]) {
    await issuer.rotate(id);
    clock.advance(1_000);
    assert.ok(await groups(), `after the rotation to key ${id}`);
  }
  const reported = await metricsText(metrics);
  assert.match(reported, /_jwks_fetch_last_timestamp_seconds\{.*result="success"/);
  assert.equal(reported.match(/_jwks_fetch_last_key_set_info\{/g)?.length, 1, 'only the last key set is reported');
  await issuer.close();
  clock.advance(1_800_000);
  assert.ok(await groups());
  assert.ok(await groups());
});
