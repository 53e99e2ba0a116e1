import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { TestAuthority } from '@flotilla/process/testing';

/** Serves an OpenID provider's keys on port 443 of `address`, and signs an ID token with `claims`. */
export async function startOpenIdProvider(address: string, claims: object) {
  const issuer = `https://${address}`;
  const authority = new TestAuthority();
  const { cert, key } = authority.issue({ commonName: 'provider', hosts: [address] });
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  // One document is both the discovery document and the key set.
  const document = JSON.stringify({ issuer, jwks_uri: `${issuer}/keys`, keys: [publicKey.export({ format: 'jwk' })] });
  const server = createServer({ cert, key }, (_, response) =>
    response.setHeader('content-type', 'application/json').end(document),
  );
  await once(server.listen(443, address), 'listening');
  const signed = [{ alg: 'RS256' }, { iss: issuer, sub: '1', exp: Math.floor(Date.now() / 1_000) + 3_600, ...claims }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return {
    issuer,
    caFile: authority.pair.certFile,
    token: `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`,
    stop: (): void => server.close().closeAllConnections(),
  };
}
