import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { CertificateAuthority } from '@flotilla/pki';
import { publicKeyHash } from '../../config/tokens/cluster-info.js';
import { discoverCluster } from './discover.js';

test('a CA beside the pinned one is accepted only from an API server that the pinned one vouches for', async (t) => {
  const pinned = await CertificateAuthority.create('pinned', 1, Date.now());
  const other = await CertificateAuthority.create('other', 1, Date.now());
  const ca = other.pair.cert + pinned.pair.cert;
  const token = { id: 'abcdef', secret: '0123456789abcdef' };
  const kubeconfig = JSON.stringify({
    clusters: [{ cluster: { server: 'https://api', 'certificate-authority-data': btoa(ca) } }],
  });
  const [header, payload] = ['{"alg":"HS256","kid":"abcdef"}', kubeconfig].map((text) => Buffer.from(text).toString('base64url'));
  const signature = createHmac('sha256', token.secret).update(`${header}.${payload}`).digest('base64url');
  const body = JSON.stringify({ data: { kubeconfig, 'jws-kubeconfig-abcdef': `${header}..${signature}` } });
  const discover = async (host: string, chain: string) => {
    const { cert, key } = await other.authority.issue(
      { commonName: 'x', hosts: [host], usages: ['server'], validDays: 1 },
      Date.now(),
    );
    const server = createServer({ cert: cert + chain, key }, (_, response) => response.end(body));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    return discoverCluster(`127.0.0.1:${(server.address() as AddressInfo).port}`, token, [publicKeyHash(pinned.pair.cert)]);
  };
  const crossCertificate = await pinned.authority.crossSign(other.authority);

  assert.equal((await discover('kubernetes.default.svc', crossCertificate)).info.ca, ca);
  await assert.rejects(discover('kubernetes.default.svc', ''), /lists a CA that is not pinned/);
  await assert.rejects(discover('node', crossCertificate), /lists a CA that is not pinned/);
});
