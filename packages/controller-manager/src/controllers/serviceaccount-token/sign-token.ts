import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto';
import { ConfigError, errorMessage } from '@flotilla/base';

/**
 * Signs a token's claims.
 * @returns a JSON Web Token
 */
export type TokenSigner = (claims: object) => string;

/**
 * @param pem an RSA or ECDSA P-256 private key
 * @throws ConfigError for any other key
 */
export function tokenSigner(pem: string): TokenSigner {
  const key = readKey(pem);
  const algorithm = algorithmOf(key);
  // The key ID, computed as the API server does.
  const id = createHash('sha256')
    .update(createPublicKey(key).export({ type: 'spki', format: 'der' }))
    .digest('base64url');
  const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
  return (claims) => {
    const text = `${encode({ alg: algorithm, kid: id })}.${encode(claims)}`;
    const signature = sign('sha256', Buffer.from(text), { key, dsaEncoding: 'ieee-p1363' });
    return `${text}.${signature.toString('base64url')}`;
  };
}

function readKey(pem: string): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch (error) {
    throw new ConfigError(`--service-account-private-key-file: ${errorMessage(error)}`);
  }
}

function algorithmOf(key: KeyObject): string {
  if (key.asymmetricKeyType === 'rsa') return 'RS256';
  if (key.asymmetricKeyDetails?.namedCurve === 'prime256v1') return 'ES256';
  throw new ConfigError('--service-account-private-key-file: the key must be an RSA key, or an EC key on P-256');
}
