import { X509Certificate } from 'node:crypto';

/** The first certificate in PEM text, or undefined if it is missing or malformed. */
export function parseCertificate(pem: string | Buffer = ''): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
