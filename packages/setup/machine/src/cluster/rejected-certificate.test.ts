import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import { selfSignedPair } from '@flotilla/process';
import { looksLikeRejectedCertificate } from './rejected-certificate.ts';

test('a rejected certificate of either side is told from a member that is off', async (t) => {
  const [current, former] = await Promise.all([selfSignedPair(['127.0.0.1']), selfSignedPair(['127.0.0.1'])]);
  const member = createSecureServer({ ...current, allowHTTP1: true, requestCert: true, rejectUnauthorized: true });
  await once(member.listen(0, '127.0.0.1'), 'listening');
  t.after(() => member.close());
  const origin = `https://127.0.0.1:${(member.address() as AddressInfo).port}`;
  const failureWith = (ca: string) => {
    const pool = new ConnectionPool({ dial: (url) => dial(url, { tls: { ...former, ca } }), timeoutMs: 30_000, idleMs: 30_000 });
    t.after(() => pool.destroy());
    return pool.request({ origin, path: '/', method: 'GET' }).catch((error: unknown) => error);
  };

  assert.ok(looksLikeRejectedCertificate(await failureWith(former.ca)));
  // After one rotation, the client still trusts the member, whose CA is cross-signed.
  assert.ok(looksLikeRejectedCertificate(await failureWith(current.ca)));

  member.close();
  assert.ok(!looksLikeRejectedCertificate(await failureWith(current.ca)));
});
