import { createCipheriv, createDecipheriv } from 'node:crypto';
import { ConfigError } from '@flotilla/process';

/** AES-256-GCM in kubeadm's format: nonce, ciphertext, authentication tag. */
const algorithm = 'aes-256-gcm';
const nonceBytes = 12;
const tagBytes = 16;
const keyFormat = /^[0-9a-f]{64}$/i;

/**
 * @param text the value of `--certificate-key`
 * @throws ConfigError
 */
export function parseCertificateKey(text: string): Buffer {
  if (!keyFormat.test(text))
    throw new ConfigError(
      '--certificate-key: want the 64 hexadecimal digits that "flotilla init" printed; "flotilla certs upload" prints a new key',
    );
  return Buffer.from(text, 'hex');
}

/** @param nonce 12 bytes that were never used with this key */
export function encrypt(text: string, key: Buffer, nonce: Buffer): Buffer {
  const cipher = createCipheriv(algorithm, key, nonce);
  return Buffer.concat([nonce, cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()]);
}

/** @throws ConfigError when it was encrypted with another key */
export function decrypt(data: Buffer, key: Buffer): string {
  const tagAt = data.length - tagBytes;
  try {
    const decipher = createDecipheriv(algorithm, key, data.subarray(0, nonceBytes)).setAuthTag(data.subarray(tagAt));
    return Buffer.concat([decipher.update(data.subarray(nonceBytes, tagAt)), decipher.final()]).toString('utf8');
  } catch {
    throw new ConfigError(
      '--certificate-key: the uploaded certificates were encrypted with another key; run "flotilla certs upload" on a control plane to get a new key',
    );
  }
}
