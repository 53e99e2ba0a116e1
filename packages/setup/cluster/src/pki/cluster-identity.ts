import type { X509Certificate } from 'node:crypto';
import { certificatesIn } from '@flotilla/process';

/** Whether a CA bundle is that of a Flotilla cluster which created its own CA. */
export function isFlotillaCa(bundle: string): boolean {
  return validIn(bundle).some(({ subject }) => /^CN=flotilla-(test-)?ca(@|$)/m.test(subject));
}

/** Whether two CA bundles belong to one cluster. A renewal keeps the key, and a rotation trusts both for a time. */
export function isSameCa(a: string, b: string): boolean {
  return validIn(a).some(({ publicKey }) => validIn(b).some((other) => other.publicKey.equals(publicKey)));
}

function validIn(bundle: string): readonly X509Certificate[] {
  try {
    return certificatesIn(bundle);
  } catch {
    return []; // A malformed bundle identifies no cluster.
  }
}
