import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto';
import { ConfigError, errorMessage } from '@flotilla/base';

/**
 * Signs a token's claims.
 * @returns a JSON Web Token
 */
export type TokenSigner = (claims: object) => string;

/**
 * Creates a function that signs service account tokens.
 * @param pem an RSA or ECDSA private key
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
    const signature = sign(`sha${algorithm.slice(2)}`, Buffer.from(text), { key, dsaEncoding: 'ieee-p1363' });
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

const curveAlgorithms: ReadonlyMap<string | undefined, string> = new Map([
  ['prime256v1', 'ES256'],
  ['secp384r1', 'ES384'],
  ['secp521r1', 'ES512'],
]);

function algorithmOf(key: KeyObject): string {
  const algorithm = key.asymmetricKeyType === 'rsa' ? 'RS256' : curveAlgorithms.get(key.asymmetricKeyDetails?.namedCurve);
  if (algorithm !== undefined) return algorithm;
  throw new ConfigError('--service-account-private-key-file: the key must be an RSA key, or an EC key on P-256, P-384 or P-521');
}
