import { createPrivateKey, sign, verify } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { certificateNames } from '@flotilla/cluster';
import { certificatesIn } from '@flotilla/process';

const digestFor = (keyType: string | undefined) => (keyType?.startsWith('ed') ? null : 'sha256');

export function readCaKey(pki: string): string {
  return readFileSync(join(pki, `${certificateNames.ca}.key`), 'utf8');
}

/**
 * @param text must start with its purpose, which keeps the signature from being valid for anything else, such as a certificate
 * @returns base64
 */
export function signWithCa(text: string, caKey: string): string {
  const key = createPrivateKey(caKey);
  return sign(digestFor(key.asymmetricKeyType), Buffer.from(text), key).toString('base64');
}

export function isSignedByKey(text: string, signature: string, caKey: string): boolean {
  const key = createPrivateKey(caKey);
  return verify(digestFor(key.asymmetricKeyType), Buffer.from(text), key, Buffer.from(signature, 'base64'));
}

export function isSignedByCa(text: string, signature: string, caBundle: string): boolean {
  return certificatesIn(caBundle).some(({ publicKey }) =>
    verify(digestFor(publicKey.asymmetricKeyType), Buffer.from(text), publicKey, Buffer.from(signature, 'base64')),
  );
}
