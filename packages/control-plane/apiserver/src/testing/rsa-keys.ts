import { generateKeyPairSync } from 'node:crypto';

const keys: string[] = [];

/** A private key in PKCS #1 PEM, a different one for each index. Tests share them, because RSA keys are slow to generate. */
export function sharedRsaKey(index = 0): string {
  keys[index] ??= generateKeyPairSync('rsa', {
    modulusLength: 2_048,
    publicKeyEncoding: { type: 'pkcs1', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  }).privateKey;
  return keys[index];
}
