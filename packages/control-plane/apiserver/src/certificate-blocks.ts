import { X509Certificate } from 'node:crypto';

const block = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Returns the PEM certificates in a bundle, ignoring any text around them. */
export function certificateBlocks(pem: string): readonly string[] {
  return pem.match(block) ?? [];
}

export function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false; // the certificate is malformed
  }
}
